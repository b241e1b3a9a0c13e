package dev.corrosion.postgres.server;

import dev.corrosion.internal.LargeThread;
import dev.corrosion.internal.Threads;
import dev.corrosion.internal.access.Caller;
import dev.corrosion.internal.access.ReadAccess;
import dev.corrosion.postgres.catalog.Catalog;
import dev.corrosion.postgres.protocol.FatalException;
import dev.corrosion.postgres.protocol.Message;
import dev.corrosion.postgres.protocol.MessageWriter;
import java.io.EOFException;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One connection from its first byte to its last, on a thread of its own. */
final class Session implements Runnable {

    private static final Logger log = LoggerFactory.getLogger(Session.class);

    private static final ErrorResponse STOPPED =
            ErrorResponse.fatal("57P01", "the node is stopping: connect again later, or to another node");

    /** Time that a stop waits for an idle connection, on which nothing is being written. */
    private static final long IDLE_MILLIS = 10;

    private final int id;
    private final int secret = new SecureRandom().nextInt();
    private final Wire wire;
    private final Startup startup;
    private final Backends backends;
    private final Sessions sessions;
    private final Running running = new Running();
    private final Thread thread;
    private volatile boolean stopping;

    /** Whether the client waits for a ReadyForQuery that was only written to the buffer. */
    private boolean unsent;

    Session(int id, Wire wire, Startup startup, Backends backends, Sessions sessions) {
        this.id = id;
        this.wire = wire;
        this.startup = startup;
        this.backends = backends;
        this.sessions = sessions;
        this.thread = Threads.daemon(new LargeThread("corrosion-postgres-" + id, this));
    }

    void start() {
        wire.closeAfter(backends.global().limits().startupTimeout());
        sessions.add(this);
        boolean started = false;
        try {
            thread.start();
            started = true;
        } finally {
            if (!started) {
                sessions.remove(this);
            }
        }
    }

    int id() {
        return id;
    }

    @Override
    public void run() {
        try {
            connect();
        } catch (FatalException e) {
            log.debug("Refused a PostgreSQL connection: {}", e.getMessage());
            wire.fail(ErrorResponse.of(e, ""));
        } catch (IOException e) {
            log.debug("A PostgreSQL connection has ended: {}", e.toString());
        } catch (RuntimeException | Error e) {
            wire.fail(ErrorResponse.of(e, ""));
        } finally {
            wire.in().release();
            sessions.remove(this);
            wire.close();
        }
    }

    private void connect() throws IOException {
        Startup.Request request = startup.request();
        Map<String, String> parameters = request.parameters();
        if (parameters == null) {
            sessions.cancel(request.processId(), request.secret());
            return;
        }
        String user = parameters.getOrDefault("user", "");
        String database = parameters.getOrDefault("database", user);
        Backend backend = backends.select(database);
        if (backend.corrosion().unavailable().isPresent()) {
            // Before authentication, where pg_isready and drivers with several hosts expect it.
            throw new FatalException(
                    "57P03",
                    "the database system is starting up: this node is not synced yet; corrosion status shows the progress");
        }
        if (!sessions.enter()) {
            throw new FatalException(
                    "53300",
                    "too many connections: the limit is " + backend.limits().connections()
                            + " (corrosion.postgres.limits.max-connections)");
        }
        try {
            Caller caller = startup.authenticate(user, backend.corrosion());
            backends.requireKnown(database);
            Catalog.SessionInfo info = new Catalog.SessionInfo(user, database, id);
            wire.in().setMaxLength(backend.limits().messageBytes());
            wire.keepOpen();
            ReadAccess reads = new ReadAccess(backend.corrosion(), backend.database());
            serve(backend, new Client(info, caller, reads, parameters));
        } finally {
            sessions.leave();
        }
    }

    private void serve(Backend backend, Client client) throws IOException {
        SessionObjects objects = new SessionObjects(backend.limits());
        Settings settings = new Settings(client, backend.limits().statementTimeout());
        SettingsReport report = new SettingsReport(settings);
        try (Channels channels = new Channels(backend, wire, id);
                Statements statements = new Statements(backend, client, settings, channels, objects, running)) {
            wire.out().begin('R').writeInt(0);
            wire.out().end();
            report.write(wire.out());
            wire.out().begin('K').writeInt(id).writeInt(secret);
            wire.out().end();
            ready(statements, report);

            CopyProtocol copy =
                    new CopyProtocol(statements, wire, running, backend.limits().messageBytes());
            SimpleProtocol simple = new SimpleProtocol(statements, copy, wire, running);
            ExtendedProtocol extended = new ExtendedProtocol(statements, objects, copy, wire, running);
            while (!stopping) {
                if (!wire.in().hasNext()) {
                    flush(); // answers to messages that were sent together are sent together
                }
                Message message = wire.in().next();
                if (message == null || message.type() == 'X') {
                    break;
                }
                wire.lock().lock();
                try {
                    if (message.type() == 'Q') {
                        simple.query(message);
                        ready(statements, report);
                    } else if (extended.handle(message)) {
                        ready(statements, report);
                    }
                } finally {
                    wire.lock().unlock();
                }
            }
            objects.closePortals();
            statements.transaction().rollBack();
            flush();
        } catch (EOFException e) {
            log.debug("A PostgreSQL client is gone: {}", e.getMessage());
        }
        if (stopping) {
            wire.fail(STOPPED);
        }
    }

    /** Tells the client that its next statement can begin. */
    private void ready(Statements statements, SettingsReport report) throws IOException {
        MessageWriter out = wire.out();
        report.write(out);
        out.begin('Z').writeByte(statements.transaction().status());
        out.end();
        unsent = true;
    }

    private void flush() throws IOException {
        if (unsent) {
            unsent = false;
            wire.lock().lock();
            try {
                wire.out().flush();
            } finally {
                wire.lock().unlock();
            }
        }
    }

    /** Cancels the running statement, if the secret is the right one. */
    void cancel(int given) {
        if ((given ^ secret) == 0) {
            running.cancel("the client cancelled the statement");
        }
    }

    /** Called regularly by another thread. */
    void checkTimeouts() {
        wire.closeIfDue();
        running.cancelIfLate();
    }

    /** Ends the connection: at once if it is idle, otherwise after its statement, which is cancelled. */
    void stop() {
        stopping = true;
        running.cancel("the node is stopping: connect again later, or to another node");
        try {
            if (wire.lock().tryLock(IDLE_MILLIS, TimeUnit.MILLISECONDS)) {
                try {
                    wire.fail(STOPPED);
                    wire.close();
                } finally {
                    wire.lock().unlock();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits for the end of the thread, and closes the connection if that takes too long. */
    void awaitEnd(Duration time) {
        try {
            thread.join(Math.max(time.toMillis(), 1));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        wire.abort();
    }
}
