package dev.corrosion.discovery.catalog;

import dev.corrosion.IpNetwork;
import dev.corrosion.internal.Quietly;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** One connection to a port, on which nothing is sent. It is polled, so that silent hosts hold no threads. Not thread-safe. */
final class PortProbe implements AutoCloseable {

    /** Windows reports a refusal only after it has tried for about 2 s. */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    enum Result {
        PENDING,
        REFUSED,
        /** The port is open, or its host cannot be reached, as in a partition. */
        NOT_REFUSED
    }

    private final CompletableFuture<InetSocketAddress> address;
    private @Nullable SocketChannel channel;
    private long deadline;

    /** @param resolver looks up host names, which blocks */
    PortProbe(Port port, Executor resolver) {
        InetAddress ip = IpNetwork.addressOf(port.host());
        if (ip == null) {
            address = CompletableFuture.supplyAsync(() -> new InetSocketAddress(port.host(), port.number()), resolver);
        } else {
            address = CompletableFuture.completedFuture(new InetSocketAddress(ip, port.number()));
        }
    }

    /** Does not block. */
    Result poll(long now) {
        if (!address.isDone()) {
            return Result.PENDING;
        }
        if (address.isCompletedExceptionally() || address.join().isUnresolved()) {
            return Result.NOT_REFUSED;
        }
        try {
            if (channel == null) {
                deadline = now + TIMEOUT.toNanos();
                channel = SocketChannel.open();
                channel.configureBlocking(false);
                channel.connect(address.join());
            }
            return channel.finishConnect() || now - deadline > 0 ? Result.NOT_REFUSED : Result.PENDING;
        } catch (ConnectException e) {
            // After a pause of this process, the exception may be the system's own timeout.
            return now - deadline > TIMEOUT.toNanos() ? Result.NOT_REFUSED : Result.REFUSED;
        } catch (IOException | IllegalArgumentException unreachable) {
            return Result.NOT_REFUSED;
        }
    }

    @Override
    public void close() {
        address.cancel(false);
        if (channel != null) {
            Quietly.close(channel);
        }
    }
}
