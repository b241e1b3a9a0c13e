package dev.corrosion.benchmarks.users;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Corrosion;
import dev.corrosion.benchmarks.Benchmarks;
import dev.corrosion.benchmarks.support.Nodes;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class UsersBenchmarksTest {

    @Test
    void eachQueryFitsTheSchema(@TempDir Path directory) {
        try (Corrosion node =
                Corrosion.open(Nodes.options(directory, Chat.SCHEMA).build())) {
            assertThat(UserQuery.values())
                    .allSatisfy(query ->
                            assertThat(node.live(query.of(0)).blockFirst()).isNotNull());
        }
    }

    @Test
    void usersPrintsAllFigures() throws Exception {
        assertThat(run("users", "--users", "5", "--seconds", "1", "--only", "plain inbox"))
                .contains("plain.cpu: ", "inbox.heap: ", "inbox.p99: ", "inbox.verified: 5 ", "inbox cpu / plain: ");
    }

    @Test
    void webFluxPrintsAllFigures() throws Exception {
        assertThat(run("webflux", "--clients", "5", "--seconds", "1"))
                .contains("shared.p99: ", "shared.verified: 5 ", "own.reconnect: ", "own.verified: 5 ", "own p99: ");
    }

    @Test
    void streamHeapPrintsAllFigures() throws Exception {
        assertThat(run("stream-heap", "--clients", "5"))
                .contains("webflux.heap: ", "webflux.freed: ", "webmvc.heap: ", "webmvc.freed: ");
    }

    private static String run(String... arguments) throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        int status = Benchmarks.run(List.of(arguments), new PrintStream(out, true, StandardCharsets.UTF_8), System.err);
        assertThat(status).isZero();
        return out.toString(StandardCharsets.UTF_8);
    }
}
