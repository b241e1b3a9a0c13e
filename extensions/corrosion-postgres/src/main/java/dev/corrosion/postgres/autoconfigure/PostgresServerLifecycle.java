package dev.corrosion.postgres.autoconfigure;

import dev.corrosion.postgres.server.PostgresOptions;
import dev.corrosion.postgres.server.PostgresServer;
import dev.corrosion.spring.CorrosionDatabases;
import dev.corrosion.spring.internal.ServerLifecycle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;

/** Starts the server for clients of PostgreSQL and stops it in the same phases as the web server of an application. */
public final class PostgresServerLifecycle extends ServerLifecycle implements SmartLifecycle {

    private static final Logger log = LoggerFactory.getLogger(PostgresServerLifecycle.class);

    private final CorrosionDatabases databases;
    private final PostgresOptions options;

    PostgresServerLifecycle(CorrosionDatabases databases, PostgresOptions options) {
        super("the server for PostgreSQL clients");
        this.databases = databases;
        this.options = options;
    }

    @Override
    protected Running startServer() {
        PostgresServer server = PostgresServer.start(databases.global(), databases.named(), options);
        int port = server.address().getPort();
        log.info("Corrosion accepts PostgreSQL clients at {}:{}", options.host(), port);
        if (options.tls() == null && !server.address().getAddress().isLoopbackAddress()) {
            log.warn("Corrosion accepts PostgreSQL clients of other machines without TLS, which exposes data:"
                    + " set corrosion.postgres.ssl.bundle unless the network is trusted");
        }
        return new Running(port, server::close);
    }
}
