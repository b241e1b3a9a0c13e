package dev.corrosion.postgres.server;

import java.io.IOException;
import java.net.Socket;
import javax.net.ssl.SSLSocket;

/** Begins TLS on the server's side of a connection. */
@FunctionalInterface
public interface TlsUpgrade {

    /** Returns a socket around the connection, which closes it. The handshake begins with the first read. */
    SSLSocket upgrade(Socket connection) throws IOException;
}
