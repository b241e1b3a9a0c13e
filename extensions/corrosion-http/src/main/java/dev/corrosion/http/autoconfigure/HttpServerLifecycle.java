package dev.corrosion.http.autoconfigure;

import dev.corrosion.http.HttpApi;
import dev.corrosion.http.server.HttpServer;
import dev.corrosion.http.server.HttpServerOptions;
import dev.corrosion.spring.internal.ServerLifecycle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;

/** Starts the web server of the HTTP API and stops it in the same phases as the web server of an application. */
public final class HttpServerLifecycle extends ServerLifecycle implements SmartLifecycle {

    private static final Logger log = LoggerFactory.getLogger(HttpServerLifecycle.class);

    private final HttpApi api;
    private final HttpServerOptions options;

    HttpServerLifecycle(HttpApi api, HttpServerOptions options) {
        super("the server of the HTTP API");
        this.api = api;
        this.options = options;
    }

    @Override
    protected Running startServer() {
        HttpServer server = HttpServer.start(api, options);
        int port = server.address().getPort();
        String scheme = options.tls() == null ? "http" : "https";
        log.info("Corrosion HTTP API started at {}://{}:{}/v1", scheme, options.host(), port);
        if (options.tls() == null && !server.address().getAddress().isLoopbackAddress()) {
            log.warn(
                    "Corrosion HTTP API accepts connections from other machines without TLS, which exposes tokens and data:"
                            + " set corrosion.http.ssl.bundle unless the network is trusted");
        }
        return new Running(port, server::close);
    }
}
