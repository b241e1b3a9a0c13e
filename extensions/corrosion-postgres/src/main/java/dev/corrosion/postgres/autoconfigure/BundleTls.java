package dev.corrosion.postgres.autoconfigure;

import dev.corrosion.postgres.server.TlsUpgrade;
import dev.corrosion.spring.internal.ServerBundle;
import java.io.IOException;
import java.net.Socket;
import java.util.function.Supplier;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslOptions;

/** TLS with the certificate of an SSL bundle. New connections use the bundle as it was last loaded. */
final class BundleTls implements TlsUpgrade {

    private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

    private final Supplier<Loaded> current;
    private final boolean needsCertificate;

    /** What is created once from a bundle. */
    private record Loaded(SSLSocketFactory sockets, SslOptions options) {}

    BundleTls(@Nullable SslBundles bundles, String name, boolean needsCertificate) {
        this.needsCertificate = needsCertificate;
        this.current = new ServerBundle("corrosion.postgres.ssl", name, needsCertificate)
                .follow(
                        bundles,
                        bundle -> new Loaded(bundle.createSslContext().getSocketFactory(), bundle.getOptions()));
    }

    @Override
    public SSLSocket upgrade(Socket connection) throws IOException {
        Loaded loaded = current.get();
        SSLSocket socket = (SSLSocket) loaded.sockets().createSocket(connection, null, connection.getPort(), true);
        socket.setUseClientMode(false);
        String[] protocols = loaded.options().getEnabledProtocols();
        socket.setEnabledProtocols(protocols == null ? PROTOCOLS : protocols);
        String[] ciphers = loaded.options().getCiphers();
        if (ciphers != null) {
            socket.setEnabledCipherSuites(ciphers);
        }
        socket.setNeedClientAuth(needsCertificate);
        return socket;
    }
}
