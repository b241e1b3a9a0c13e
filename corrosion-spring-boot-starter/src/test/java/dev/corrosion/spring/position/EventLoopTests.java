package dev.corrosion.spring.position;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.spring.position.ClusterKeys.ClusterKey;
import dev.corrosion.spring.position.Position.Write;
import dev.corrosion.spring.position.PositionCodec.Content;
import dev.corrosion.spring.position.PositionCodec.Sender;
import dev.corrosion.spring.streams.OwnJvm;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.blockhound.BlockHound;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;

/** On WebFlux, positions are encrypted on the event loops, where BlockHound fails each read of a file. */
class EventLoopTests {

    @Tag("long")
    @Test
    void encryptionDoesNotBlock(@TempDir Path directory) throws Exception {
        OwnJvm.run(Application.class, directory, "-XX:+AllowRedefinitionToAddDeleteMethods");
    }

    static final class Application {

        public static void main(String[] arguments) {
            BlockHound.install();
            PositionCodec codec = new PositionCodec();
            ClusterKey key = ClusterKey.of(FakeProcess.actor(1));
            Write write = new Write(0, FakeProcess.actor(1), 1, Position.LIFETIME.toNanos());
            Content content = new Content(Sender.CLIENT, new Position(List.of(write)));

            List<String> texts = Flux.range(0, 1000)
                    .publishOn(Schedulers.parallel())
                    .map(i -> codec.encode(content, key, 0))
                    .collectList()
                    .block();

            assertThat(texts).hasSize(1000).doesNotHaveDuplicates();
        }
    }
}
