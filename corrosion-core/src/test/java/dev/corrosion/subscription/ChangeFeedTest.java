package dev.corrosion.subscription;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.TableOptions;
import dev.corrosion.crdt.TouchedRow;
import dev.corrosion.query.rows.Cause;
import dev.corrosion.query.rows.WrittenRow;
import dev.corrosion.sql.WireNames;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests the bounds of what the writer hands to subscriptions. */
class ChangeFeedTest {

    private static final ActorId ACTOR = new ActorId(new UUID(0, 1));

    private final ChangeFeed feed = new ChangeFeed(() -> 0);
    private final Commit commit = new Commit();

    private static TouchedRow row(String name, String value) {
        ReplicatedTable table = new ReplicatedTable(
                1,
                name,
                List.of("Id"),
                List.of(),
                List.of("A", "b"),
                List.of(0, 1),
                Set.of(),
                List.of(),
                List.of(),
                false,
                TableOptions.NONE,
                WireNames.NONE);
        return new TouchedRow(table, List.of(1L), TouchedRow.Kind.UPDATED, Set.of("A"), Map.of("A", value), ACTOR, 7);
    }

    @Test
    void leavesOutLargeValues() {
        commit.add(row("T", "x".repeat(1 << 20)));
        commit.add(row("T", "x"));
        feed.committed(commit);

        Cause cause = new Cause(ACTOR, 7);
        assertThat(feed.take().rows(table -> true))
                .containsExactly(
                        new WrittenRow("t", List.of(1L), Set.of("a"), Map.of("id", 1L), null, false, cause),
                        new WrittenRow("t", List.of(1L), Set.of("a"), Map.of("id", 1L, "a", "x"), null, false, cause));
    }

    @Test
    void givesUpOnlyTheTableWithTooManyRows() {
        for (int i = 0; i <= Commit.MAX_ROWS; i++) {
            commit.add(row("large", ""));
        }
        commit.add(row("small", ""));

        assertThat(commit.whole).isEqualTo(Map.of("large", new Cause(ACTOR, 7)));
        assertThat(commit.size()).isEqualTo(Commit.MAX_ROWS + 1);
    }

    @Test
    void keepsOnlyTheTablesWhenTooManyBytesWait() {
        feed.committed(Commit.whole(Set.of("first"), null));
        commit.add(row("t", "x".repeat(100_000)));
        for (int i = 0; i < 200; i++) {
            feed.committed(commit);
        }

        ChangeFeed.Batch batch = feed.take();
        assertThat(batch.commits()).hasSizeLessThan(50);
        assertThat(batch.commits().get(0).whole).containsOnlyKeys("first", "t");
    }
}
