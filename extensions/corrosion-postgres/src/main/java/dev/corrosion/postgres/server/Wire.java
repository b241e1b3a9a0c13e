package dev.corrosion.postgres.server;

import dev.corrosion.internal.Quietly;
import dev.corrosion.internal.SlicedIo;
import dev.corrosion.postgres.protocol.MessageReader;
import dev.corrosion.postgres.protocol.MessageWriter;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connection to a client. */
final class Wire implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(Wire.class);

    private final ReentrantLock lock = new ReentrantLock();
    private final AtomicReference<@Nullable Long> closesAt = new AtomicReference<>();

    private final Socket connection;

    /** The TCP connection, or TLS on it. Changed by the session's thread while it connects. */
    private volatile Socket socket;

    private volatile MessageReader in;
    private volatile MessageWriter out;

    Wire(Socket socket, int maxMessageBytes) throws IOException {
        this.connection = socket;
        this.socket = socket;
        this.in = new MessageReader(SlicedIo.input(socket.getInputStream()), maxMessageBytes);
        this.out = new MessageWriter(SlicedIo.output(socket.getOutputStream()));
    }

    /** Continues on another socket, which uses the present one. */
    void upgrade(Socket upgraded, int maxMessageBytes) throws IOException {
        in = new MessageReader(SlicedIo.input(upgraded.getInputStream()), maxMessageBytes);
        out = new MessageWriter(SlicedIo.output(upgraded.getOutputStream()));
        socket = upgraded;
    }

    Socket socket() {
        return socket;
    }

    MessageReader in() {
        return in;
    }

    /** Returns the writer, which is used with the {@link #lock} only. */
    MessageWriter out() {
        return out;
    }

    /** Returns the lock that the session holds from a message to the end of its answer. */
    ReentrantLock lock() {
        return lock;
    }

    /** Closes the connection after a time, whatever it is doing then. */
    void closeAfter(Duration time) {
        closesAt.set(System.nanoTime() + time.toNanos());
    }

    void keepOpen() {
        closesAt.set(null);
    }

    /** Called regularly by another thread. */
    void closeIfDue() {
        Long due = closesAt.get();
        if (due != null && System.nanoTime() - due > 0) {
            abort();
        }
    }

    /** Closes the connection without a farewell, for which TLS would wait. */
    void abort() {
        Quietly.close(connection);
    }

    /** Sends an error, if the client still reads. */
    void fail(ErrorResponse failure) {
        try {
            out.discard();
            failure.write(out);
            out.flush();
        } catch (IOException e) {
            log.debug("Failed to tell a PostgreSQL client about an error: {}", e.toString());
        }
    }

    @Override
    public void close() {
        Quietly.close(socket);
    }
}
