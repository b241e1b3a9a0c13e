/**
 * The HTTP API of a node, apart from Spring and from any server: requests in, responses out.
 *
 * <p>The HTTP server is built on Netty's codecs, not on Reactor Netty. If Reactor Netty were on the class path, Spring
 * Boot would make it the application's HTTP client.
 */
@Internal
@NullMarked
package dev.corrosion.http;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
