/**
 * Client of an agent: {@link dev.corrosion.client.CorrosionClient} has the API of a node, which runs in another
 * process.
 *
 * <p>A session begins with an HTTP request that upgrades the connection. The JDK's clients do not hand over the socket
 * after an upgrade, so {@code Handshake} writes that request to a plain socket.
 */
@NullMarked
package dev.corrosion.client;

import org.jspecify.annotations.NullMarked;
