/** HTTP server for the API, based on Netty: HTTP/1.1 and HTTP/2, with or without TLS. */
@Internal
@NullMarked
package dev.corrosion.http.server;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
