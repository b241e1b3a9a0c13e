package dev.corrosion.spring.streams;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import java.nio.file.Path;

/** Opens single nodes with the table {@code t}. */
final class Nodes {

    static final String SCHEMA = "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY, v TEXT);";

    private Nodes() {}

    static Corrosion open(Path directory) {
        return Corrosion.open(options(directory).build());
    }

    static CorrosionOptions.Builder options(Path directory) {
        return CorrosionOptions.builder()
                .database(directory.resolve("corrosion.db"))
                .host("127.0.0.1")
                .port(0)
                .schema("t", SCHEMA);
    }

    /** Inserts the rows with the IDs from 1, each with a text of this length. */
    static void fill(Corrosion node, int rows, int length) {
        node.write(Statement.of(
                "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ?)"
                        + " INSERT INTO t SELECT i, printf('%.*c', ?, 'x') FROM n",
                rows, length));
    }
}
