package dev.corrosion.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.build.TestJvm;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application has a node for each named database, and buildpacks give it 10 MB of direct memory for all of them. */
@Tag("long")
class DirectMemoryTest {

    private static final String RESULT = "direct bytes: ";

    @Test
    void sixNodesTakeLessThanHalfOfTheLimit(@TempDir Path directory) throws IOException {
        Path log = directory.resolve("log");

        TestJvm.run(log, Nodes.class.getName(), directory.toString());

        assertThat(Files.readAllLines(log))
                .filteredOn(line -> line.startsWith(RESULT))
                .map(line -> Long.parseLong(line.substring(RESULT.length())))
                .singleElement()
                .matches(bytes -> bytes < 5_000_000, "is below 5 MB");
    }

    /** Lets three pairs of nodes exchange rows of all sizes. */
    static final class Nodes {

        private Nodes() {}

        public static void main(String[] arguments) {
            List<Corrosion> nodes = new ArrayList<>();
            for (int pair = 0; pair < 3; pair++) {
                Corrosion first = open(Path.of(arguments[0], pair + "a"), List.of());
                String seed = "127.0.0.1:" + first.status().address().getPort();
                Corrosion second = open(Path.of(arguments[0], pair + "b"), List.of(seed));
                nodes.addAll(List.of(first, second));
                for (int size = 10; size < 1_000_000; size += size / 2) {
                    send(first, second, size);
                    send(second, first, size + 1);
                }
            }
            ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                    .filter(pool -> pool.getName().equals("direct"))
                    .forEach(pool -> System.out.println(RESULT + pool.getTotalCapacity()));
            nodes.forEach(Corrosion::close);
        }

        private static void send(Corrosion from, Corrosion to, int size) {
            byte[] content = new byte[size];
            new Random(size).nextBytes(content);
            long version = from.write(Statement.of("INSERT INTO files VALUES (?, ?)", size, content))
                    .version();
            to.await(from.actorId(), version, Duration.ofMinutes(2));
        }

        private static Corrosion open(Path directory, List<String> seeds) {
            return Corrosion.open(CorrosionOptions.builder()
                    .database(directory.resolve("corrosion.db"))
                    .schema("CREATE TABLE files (id INTEGER PRIMARY KEY, content BLOB)")
                    .host("127.0.0.1")
                    .port(0)
                    .bootstrap(seeds)
                    .build());
        }
    }
}
