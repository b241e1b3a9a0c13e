package dev.corrosion.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.protocol.message.Message;
import dev.corrosion.protocol.sync.SnapshotPending;
import dev.corrosion.transport.ExchangeResponder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A {@link StreamedResponse} prepares one frame while it sends another. */
class ReadAheadTest implements StreamedResponse.Source, ExchangeResponder {

    private final List<String> events = new ArrayList<>();
    private final CompletableFuture<Void> sent = new CompletableFuture<>();

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nextFrameWaitsForTheTransportAndForTheSource(boolean fastTransport) {
        try (EventLoop loop = new ThreadEventLoop("test", failure -> {})) {
            if (fastTransport) {
                sent.complete(null);
            }
            new StreamedResponse(
                            loop,
                            Runnable::run,
                            new RateLimiter(1000),
                            this,
                            () -> CompletableFuture.completedFuture(null),
                            this,
                            over -> {})
                    .next();
            if (!fastTransport) {
                assertThat(events).containsExactly("send", "read ahead");
                sent.complete(null);
            }
            assertThat(events).containsExactly("send", "read ahead", "end");
        }
    }

    @Override
    public @Nullable List<Message> next() {
        return events.isEmpty() ? List.of(new SnapshotPending()) : null;
    }

    @Override
    public void readAhead() {
        events.add("read ahead");
    }

    @Override
    public CompletionStage<Void> send(byte[] frame) {
        events.add("send");
        return sent;
    }

    @Override
    public void end() {
        events.add("end");
    }

    @Override
    public void fail() {
        events.add("fail");
    }
}
