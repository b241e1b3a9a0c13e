package dev.corrosion.transport.quic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.build.TestJvm;
import dev.corrosion.feature.Payloads;
import dev.corrosion.transport.ExchangeHandler;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufAllocatorMetricProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Netty's default allocator keeps direct memory for each loop that has used it. Other tests use it, so this one needs its own JVM. */
@Tag("medium")
class AllocatorTest {

    @Test
    void noStreamUsesTheDefaultAllocator(@TempDir Path directory) throws IOException {
        TestJvm.run(directory.resolve("log"), Pings.class.getName());
    }

    static final class Pings {

        private Pings() {}

        public static void main(String[] arguments) {
            try (TestNode server = TestNode.open();
                    TestNode client = TestNode.open()) {
                server.listener().answer = (request, responder) -> responder.end();
                for (int i = 0; i < 3; i++) { // the first exchange opens the link, and the later ones follow a ping
                    exchange(client, server);
                    client.transport().checkLink(server.address());
                }
                // An event loop frees its buffers when it ends.
                assertThat(((ByteBufAllocatorMetricProvider) ByteBufAllocator.DEFAULT)
                                .metric()
                                .usedDirectMemory())
                        .isZero();
            }
        }

        private static void exchange(TestNode client, TestNode server) {
            CompletableFuture<Boolean> ended = new CompletableFuture<>();
            client.transport().exchange(server.address(), Payloads.raw(new byte[8]), new ExchangeHandler() {
                @Override
                public CompletionStage<?> onFrame(byte[] frame) {
                    return CompletableFuture.completedFuture(true);
                }

                @Override
                public void onEnd() {
                    ended.complete(true);
                }

                @Override
                public void onFailure(Throwable failure) {
                    ended.completeExceptionally(failure);
                }
            });
            ended.join();
        }
    }
}
