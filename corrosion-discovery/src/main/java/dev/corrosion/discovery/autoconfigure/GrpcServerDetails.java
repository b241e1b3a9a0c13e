package dev.corrosion.discovery.autoconfigure;

import dev.corrosion.discovery.autoconfigure.WebServerDetails.Server;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC server, which is registered if no web server listens. Does not refer to classes of gRPC, which may be missing from the
 * classpath.
 *
 * @param server null if the application only has the library, as a client does
 */
record GrpcServerDetails(@Nullable Server server) {}
