package dev.corrosion.spring.streams;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Corrosion;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.LiveStreams;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;

/** Readers that stall in results which together are larger than the heap. */
class StalledQueriesTests {

    @Tag("nightly")
    @Test
    void allGetTheirRowsInTheEnd(@TempDir Path directory) throws Exception {
        OwnJvm.run(Readers.class, directory, "-Xmx48m");
    }

    static final class Readers {

        private static final int READERS = 12;
        private static final int ROWS = 600;

        public static void main(String[] arguments) {
            try (Corrosion node = Nodes.open(Path.of(arguments[0]));
                    CorrosionTemplate template = new CorrosionTemplate(node, new LiveStreams())) {
                Nodes.fill(node, ROWS, 1);
                List<Reader> readers = Stream.generate(
                                () -> template.query(row -> row, "SELECT id, zeroblob(10000) FROM t ORDER BY id")
                                        .subscribeWith(new Reader()))
                        .limit(READERS)
                        .toList();
                readers.forEach(reader -> reader.begun.join());

                node.write(Statement.of("DELETE FROM t"));
                assertThat(template.query(Long.class, "SELECT id FROM t")
                                .count()
                                .block())
                        .isZero();

                readers.forEach(Reader::requestUnbounded);
                readers.forEach(reader -> assertThat(reader.ended.join()).isEqualTo(ROWS));
            }
        }
    }

    private static final class Reader extends BaseSubscriber<Row> {

        final CompletableFuture<Boolean> begun = new CompletableFuture<>();
        final CompletableFuture<Long> ended = new CompletableFuture<>();
        private long rows;

        @Override
        protected void hookOnSubscribe(Subscription subscription) {
            request(1);
        }

        @Override
        protected void hookOnNext(Row row) {
            assertThat(row.getLong("id")).isEqualTo(++rows);
            begun.complete(true);
        }

        @Override
        protected void hookOnError(Throwable failure) {
            begun.completeExceptionally(failure);
            ended.completeExceptionally(failure);
        }

        @Override
        protected void hookOnComplete() {
            ended.complete(rows);
        }
    }
}
