package dev.corrosion.spring.streams;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Corrosion;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.LiveStreams;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.blockhound.BlockHound;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** An application that has installed BlockHound, which fails blocking calls on the threads of Netty and Reactor. */
class BlockHoundTests {

    @Tag("nightly")
    @Test
    void startsAndRuns(@TempDir Path directory) throws Exception {
        OwnJvm.run(Application.class, directory, "-XX:+AllowRedefinitionToAddDeleteMethods");
    }

    static final class Application {

        private static final List<String> BLOCKED = new CopyOnWriteArrayList<>();

        public static void main(String[] arguments) {
            BlockHound.install(builder -> builder.blockingMethodCallback(method -> BLOCKED.add(method + " on "
                    + Thread.currentThread().getName() + " at " + Arrays.toString(new Error().getStackTrace()))));
            Mono.fromRunnable(() -> LockSupport.parkNanos(1))
                    .subscribeOn(Schedulers.parallel())
                    .block();
            assertThat(BLOCKED).as("BlockHound works").hasSize(1);
            BLOCKED.clear();

            Path directory = Path.of(arguments[0]);
            try (Corrosion first = open(directory.resolve("first"), List.of());
                    Corrosion second = open(
                            directory.resolve("second"),
                            List.of("127.0.0.1:" + first.status().address().getPort()));
                    CorrosionTemplate writer = new CorrosionTemplate(first, new LiveStreams());
                    CorrosionTemplate reader = new CorrosionTemplate(second, new LiveStreams())) {
                Flux.concat(
                                writer.execute("INSERT INTO t VALUES (1, 'a')"),
                                reader.live(Long.class, "SELECT id FROM t").takeUntil(ids -> !ids.isEmpty()),
                                reader.changes(Long.class, "SELECT id FROM t").next(),
                                reader.query(Long.class, "SELECT id FROM t"),
                                second.members().next())
                        .subscribeOn(Schedulers.parallel())
                        .blockLast();
            }
            assertThat(BLOCKED).isEmpty();
        }

        private static Corrosion open(Path directory, List<String> seeds) {
            return Corrosion.open(Nodes.options(directory)
                    .secret("a secret that is only used in tests")
                    .bootstrap(seeds)
                    .build());
        }
    }
}
