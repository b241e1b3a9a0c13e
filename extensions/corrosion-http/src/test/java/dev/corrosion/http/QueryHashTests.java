package dev.corrosion.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Statement;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Clients keep the hashes, so no release may change them. */
class QueryHashTests {

    @Test
    void hashesStayTheSame() {
        Stream<Statement> queries = Stream.of(
                Statement.of("SELECT * FROM t; -- all"),
                Statement.of("SELECT ?, ?, ?, ?", 1L, "a", null, new byte[] {1}),
                Statement.of("select ?2, ?1, ?2", 1L, 2.5),
                Statement.of("SELECT ?2, ?", 1L, 2L, 3L),
                Statement.of("SELECT ?2, ?1, ?, ?", 1L, 2L, 3L, 4L),
                Statement.of("SELECT ?01 <= '?'", 1L),
                Statement.of("SELECT :b, :a, :b", Map.of("a", 1L, "b", "x")),
                Statement.of("SELECT :a, @a, $b", Map.of("a", 1L, "b", "x")));

        assertThat(queries.map(QueryHash::of))
                .containsExactly(
                        "95433c564947713b",
                        "3d162ac511eb2f85",
                        "8832a8b03b922928",
                        "b489b5c0b639b6bd",
                        "b786d1873bbc2459",
                        "ed0c0a812ebd49dd",
                        "4f282202ec1fac21",
                        "f6c4dafb6c75ed1c");
    }
}
