package dev.corrosion.spring.keys;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import java.nio.file.Path;
import java.util.List;

/** Opens the nodes of the tests of generated keys. */
final class Nodes {

    private Nodes() {}

    static Corrosion open(Path directory, String schema, String... seeds) {
        return Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve("corrosion.db"))
                .schema(schema)
                .host("127.0.0.1")
                .port(0)
                .bootstrap(List.of(seeds))
                .build());
    }

    /** Opens a second node, which joins the first. */
    static Corrosion join(Path directory, String schema, Corrosion first) {
        return open(directory, schema, "127.0.0.1:" + first.status().address().getPort());
    }
}
