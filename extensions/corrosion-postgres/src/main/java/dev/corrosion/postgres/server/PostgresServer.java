package dev.corrosion.postgres.server;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.DataSourceOptions;
import dev.corrosion.internal.Errors;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.Quietly;
import dev.corrosion.internal.access.AccessToken;
import dev.corrosion.internal.access.Caller;
import dev.corrosion.internal.access.LocalUsers;
import dev.corrosion.internal.access.SocketOwners;
import dev.corrosion.internal.access.TokenFile;
import dev.corrosion.postgres.catalog.Catalog;
import dev.corrosion.postgres.protocol.ScramUsers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Server for clients of PostgreSQL. Each connection has a thread, which waits for the client and for the database. Thread-safe.
 */
public final class PostgresServer implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(PostgresServer.class);

    private static final int BACKLOG = 128;
    private static final long RETRY_NANOS = 100_000_000;

    /** The service catalogue waits for this part of the idle timeout: 5 s by default. */
    private static final int URGENT_DIVISOR = 6;

    private final PostgresOptions options;
    private final ServerSocket socket;
    private final Backends backends;
    private final Sessions sessions;
    private final Thread acceptor = new Thread(this::accept, "corrosion-postgres");

    /** Null if clients need a token or a certificate. */
    private final @Nullable LocalUsers localUsers;

    private @Nullable ScramUsers<AccessToken> users;

    private PostgresServer(
            Corrosion global,
            Map<String, Corrosion> named,
            PostgresOptions options,
            ServerSocket socket,
            SocketOwners owners) {
        this.options = options;
        this.socket = socket;
        this.localUsers = admitsByUser(options) ? LocalUsers.ofPostgres(owners, global, address()) : null;
        Map<String, Backend> others = new HashMap<>();
        named.forEach((name, corrosion) -> others.put(name, backend(corrosion, options)));
        this.backends = new Backends(backend(global, options), others);
        this.sessions = new Sessions(options.limits().connections());
    }

    private static Backend backend(Corrosion corrosion, PostgresOptions options) {
        DataSource database = NodeInternals.of(corrosion)
                .serverDataSource(DataSourceOptions.defaults()
                        .withIdleTimeout(options.limits().idleTimeout())
                        .withUrgentIdleTimeout(options.limits().idleTimeout().dividedBy(URGENT_DIVISOR)));
        return new Backend(corrosion, database, new Catalog(database), new Translators(database), options.limits());
    }

    /**
     * Starts a server.
     *
     * @throws CorrosionException if the address cannot be bound, or would be open to other machines without access control
     */
    public static PostgresServer start(Corrosion corrosion, PostgresOptions options) {
        return start(corrosion, Map.of(), options);
    }

    /** Starts a server whose clients select the global database or a named one by the name of their database. */
    public static PostgresServer start(Corrosion global, Map<String, Corrosion> named, PostgresOptions options) {
        return start(global, named, options, SocketOwners.SYSTEM);
    }

    static PostgresServer start(
            Corrosion global, Map<String, Corrosion> named, PostgresOptions options, SocketOwners owners) {
        ServerSocket socket = bind(options);
        PostgresServer server = new PostgresServer(global, named, options, socket, owners);
        server.acceptor.setDaemon(true);
        server.acceptor.start();
        return server;
    }

    private static boolean admitsByUser(PostgresOptions options) {
        return options.users().isEmpty() && !options.requiresCertificate();
    }

    private static ServerSocket bind(PostgresOptions options) {
        String where = options.host() + ":" + options.port();
        try {
            InetAddress address = InetAddress.getByName(options.host());
            if (!address.isLoopbackAddress() && admitsByUser(options)) {
                throw new CorrosionException("the PostgreSQL port would give every machine that reaches " + where
                        + " access to the database: set corrosion.http.tokens, or corrosion.postgres.ssl.client-auth=need,"
                        + " or corrosion.postgres.host=127.0.0.1 to accept local clients only");
            }
            ServerSocket socket = new ServerSocket();
            try {
                socket.setReuseAddress(true);
                socket.bind(new InetSocketAddress(address, options.port()), BACKLOG);
                return socket;
            } catch (IOException e) {
                socket.close();
                throw e;
            }
        } catch (IOException e) {
            throw new CorrosionException("cannot bind the PostgreSQL port to " + where + ": " + e.getMessage(), e);
        }
    }

    public InetSocketAddress address() {
        return (InetSocketAddress) socket.getLocalSocketAddress();
    }

    /** Returns the number of open connections. */
    public int connections() {
        return sessions.size();
    }

    private void accept() {
        while (!socket.isClosed()) {
            try {
                serve(socket.accept());
            } catch (IOException e) {
                if (!socket.isClosed()) {
                    log.warn("Failed to accept a PostgreSQL connection: {}", e.toString());
                    LockSupport.parkNanos(RETRY_NANOS); // the process may have no more file handles
                }
            } catch (Error e) {
                Errors.survive(e);
            }
        }
    }

    private void serve(Socket connection) {
        boolean started = false;
        try {
            connection.setTcpNoDelay(true);
            connection.setKeepAlive(true);
            if (sessions.hasRoom()) {
                Wire wire = new Wire(connection, Startup.MAX_BYTES);
                new Session(
                                sessions.nextId(),
                                wire,
                                new Startup(options, this::users, localUsers, wire),
                                backends,
                                sessions)
                        .start();
                started = true;
            }
        } catch (IOException | OutOfMemoryError e) { // there may be no more threads
            log.warn("Failed to serve a PostgreSQL connection: {}", e.toString());
        } finally {
            if (!started) {
                Quietly.close(connection);
            }
        }
    }

    private synchronized ScramUsers<AccessToken> users() {
        ScramUsers<AccessToken> known = users;
        if (known == null) {
            TokenFile file = localUsers == null ? null : localUsers.token();
            List<AccessToken> tokens = file == null
                    ? options.users()
                    : List.of(new AccessToken(Startup.USER_OF_FILE, file.secret(), Caller.TRUSTED.scopes(), Set.of()));
            known = new ScramUsers<>(tokens, AccessToken::name, AccessToken::secret);
            users = known;
        }
        return known;
    }

    /** Ends all connections. Open transactions are rolled back. */
    @Override
    public void close() {
        Quietly.close(socket);
        sessions.close();
        backends.close();
    }
}
