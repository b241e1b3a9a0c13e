package dev.corrosion.http.template;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.Statement;
import dev.corrosion.SubscriptionPlan;
import dev.corrosion.spring.CorrosionTemplate;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.test.StepVerifier;

/** Lists with 50 000 elements, on the longest way: through the client to an agent. */
@NullUnmarked
@Tag("long")
class LongListTests {

    private Ways ways;
    private CorrosionTemplate template;

    @BeforeEach
    void start(@TempDir Path directory) {
        ways = new Ways(directory, "CREATE TABLE t (id TEXT PRIMARY KEY, n INTEGER)");
        template = ways.of(Ways.Way.AGENT);
        execute("INSERT INTO t VALUES ('b', 2)");
    }

    @AfterEach
    void stop() {
        ways.close();
    }

    private void execute(String sql, Object... values) {
        template.execute(sql, values).block();
    }

    private String ids(String condition, Object... values) {
        return String.join(
                "",
                template.live(String.class, "SELECT id FROM t WHERE " + condition + " ORDER BY id", values)
                        .blockFirst());
    }

    @Test
    void followsALongListIncrementally() {
        List<UUID> keys =
                IntStream.range(0, 50_000).mapToObj(i -> new UUID(7, i)).toList();
        Statement query = Statement.of("SELECT n FROM t WHERE id IN (?) AND n > ? ORDER BY n", keys, 0);
        SubscriptionPlan plan = template.corrosion().explain(query);
        assertThat(plan.tier()).isEqualTo(1);
        assertThat(plan.reason()).contains("found by an index on id");

        StepVerifier.create(template.live(Integer.class, query).map(List::size))
                .expectNext(0)
                .then(() -> execute("INSERT INTO t (id, n) VALUES (?, 7), ('d', 8)", keys.get(25_000)))
                .expectNext(1)
                .then(() -> execute("INSERT INTO t (id, n) SELECT value, 9 FROM json_each(?)", keys.subList(0, 2000)))
                .expectNext(2001)
                .then(() -> execute("DELETE FROM t WHERE id IN (?)", keys))
                .expectNext(0)
                .thenCancel()
                .verify();
        assertThat(ids("true")).isEqualTo("bd");
    }

    @Test
    void findsManyDecimals() {
        List<BigDecimal> prices = IntStream.range(0, 50_000)
                .mapToObj(cents -> BigDecimal.valueOf(cents, 2))
                .toList();
        execute("INSERT INTO t VALUES ('19.900', 0)");

        assertThat(ids("id IN (?)", prices)).isEqualTo("19.900");
    }

    @Test
    void findsManyTuplesAndRefusesTooManyValues() {
        assertThat(ids(
                        "(id, n, n) IN (?)",
                        IntStream.range(0, 50_000)
                                .mapToObj(n -> List.of("b", n, n))
                                .toList()))
                .isEqualTo("b");
        assertThatThrownBy(() ->
                        ids("n IN (?)", (Object) IntStream.range(0, 250_001).toArray()))
                .hasMessageContaining("more than 250000 values");
    }
}
