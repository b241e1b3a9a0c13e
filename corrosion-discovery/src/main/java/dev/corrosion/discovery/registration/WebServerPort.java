package dev.corrosion.discovery.registration;

import dev.corrosion.Internal;
import org.springframework.boot.web.server.context.WebServerInitializedEvent;
import org.springframework.context.ApplicationListener;

/** Records the ports of the web server and of a management server with its own port. */
@Internal
public final class WebServerPort implements ApplicationListener<WebServerInitializedEvent> {

    private static final String MANAGEMENT = "management";

    private volatile int port;
    private volatile int managementPort;

    @Override
    public void onApplicationEvent(WebServerInitializedEvent event) {
        String namespace = event.getApplicationContext().getServerNamespace();
        if (namespace == null || namespace.isEmpty()) {
            port = Math.max(0, event.getWebServer().getPort());
        } else if (MANAGEMENT.equals(namespace)) {
            managementPort = event.getWebServer().getPort();
        }
    }

    /** Returns the port of the web server, or 0 while it is not listening. */
    public int get() {
        return port;
    }

    /** Returns the port of the management server, or 0 if it does not have its own. */
    public int management() {
        return managementPort;
    }
}
