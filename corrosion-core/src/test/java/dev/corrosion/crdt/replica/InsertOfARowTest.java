package dev.corrosion.crdt.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.PackedKey;
import dev.corrosion.crdt.SiteStamp;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** R8: a row names its insert, even if the first write of an added column has arrived before that insert. */
class InsertOfARowTest {

    private static final ActorId INSERTER = new ActorId(new UUID(0, 1));
    private static final ActorId UPDATER = new ActorId(new UUID(0, 2));
    private static final byte[] KEY = PackedKey.pack(List.of(1L));

    @ParameterizedTest
    @CsvSource({"'a, added', a", "a, a", "'a, added', -1", "'added, a', -1", "a, -1"})
    void isKnownAfterAllCellsAreOverwritten(String columns, String leftOfInsert, @TempDir Path directory) {
        try (DivergenceSite site = new DivergenceSite(directory.resolve("t.db"), new ActorId(new UUID(0, 3)))) {
            site.create("t", "CREATE TABLE t (k INTEGER PRIMARY KEY, " + columns + ")");

            site.merge(List.of(new Change("t", KEY, "added", "x", 1, 1, UPDATER, 1, 5, "200")));
            site.merge(List.of(new Change("t", KEY, leftOfInsert, null, 1, 1, INSERTER, 1, 0, "100")));
            site.merge(List.of(new Change("t", KEY, "a", "y", 2, 2, UPDATER, 1, 0, "300")));

            StoredRow row = site.database().read(connection -> {
                try (RowLookup lookup = new RowLookup(connection, site.replica().tables())) {
                    return lookup.find("t", KEY);
                }
            });
            assertThat(row.history().insert())
                    .isNotNull()
                    .extracting(SiteStamp::site)
                    .isEqualTo(INSERTER);
        }
    }
}
