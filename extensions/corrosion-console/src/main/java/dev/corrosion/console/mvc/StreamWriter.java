package dev.corrosion.console.mvc;

import jakarta.servlet.AsyncContext;
import jakarta.servlet.ServletOutputStream;
import java.io.IOException;
import org.reactivestreams.Subscription;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.SignalType;

/** Writes a stream to a client, one chunk after the other, until either ends. */
final class StreamWriter extends BaseSubscriber<byte[]> {

    private static final Logger log = LoggerFactory.getLogger(StreamWriter.class);

    private final AsyncContext client;

    StreamWriter(AsyncContext client) {
        this.client = client;
    }

    @Override
    protected void hookOnSubscribe(Subscription subscription) {
        subscription.request(1);
    }

    @Override
    protected void hookOnNext(byte[] chunk) {
        try {
            ServletOutputStream output = client.getResponse().getOutputStream();
            output.write(chunk);
            output.flush();
            request(1);
        } catch (IOException | IllegalStateException e) {
            log.debug("A client of the console has disconnected: {}", e.toString());
            cancel();
        }
    }

    @Override
    protected void hookOnError(Throwable failure) {
        log.debug("A stream of the console has ended: {}", failure.toString());
    }

    @Override
    protected void hookFinally(SignalType type) {
        try {
            client.complete();
        } catch (IllegalStateException e) {
            log.debug("The container has already completed the request: {}", e.toString());
        }
    }
}
