package dev.corrosion.discovery.autoconfigure;

import java.net.InetAddress;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Properties of the web servers that are needed for registration. Does not refer to web server classes, which may be
 * missing from the classpath.
 *
 * @param service server of the application
 * @param management management server, if it has its own port
 * @param actuator null if the application has none
 */
record WebServerDetails(
        Server service, Server management, @Nullable ActuatorPaths actuator) {

    /**
     * A web server.
     *
     * @param address configured bind address, if any
     * @param secure whether it uses TLS
     * @param contextPath common prefix of all paths, or an empty string
     * @param port returns the port, or 0 while the server is not listening
     * @param certified chooses a host that its certificate is valid for
     */
    record Server(
            @Nullable InetAddress address,
            boolean secure,
            String contextPath,
            IntSupplier port,
            CertifiedHost certified) {}
}
