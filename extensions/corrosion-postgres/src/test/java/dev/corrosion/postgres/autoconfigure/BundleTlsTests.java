package dev.corrosion.postgres.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;

@NullUnmarked
class BundleTlsTests {

    @TempDir
    Path directory;

    private static SslBundle bundle(Certificates certificates) {
        return SslBundle.of(new PemSslStoreBundle(
                PemSslStoreDetails.forCertificate(
                                certificates.certificate("server").toUri().toString())
                        .withPrivateKey(certificates.key("server").toUri().toString()),
                PemSslStoreDetails.forCertificate(
                        certificates.authority().toUri().toString())));
    }

    /** Connects with TLS and returns the certificate of the server. */
    private static Certificate connect(BundleTls tls, SslBundle trusted) throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                SSLSocket client = (SSLSocket) trusted.createSslContext()
                        .getSocketFactory()
                        .createSocket(server.getInetAddress(), server.getLocalPort());
                Socket accepted = server.accept();
                SSLSocket upgraded = tls.upgrade(accepted)) {
            CompletableFuture<Void> handshake = CompletableFuture.runAsync(() -> {
                try {
                    upgraded.startHandshake();
                } catch (IOException e) {
                    throw new IllegalStateException(e);
                }
            });
            client.startHandshake();
            handshake.join();
            return client.getSession().getPeerCertificates()[0];
        }
    }

    @Test
    void newConnectionsUseReloadedBundle() throws IOException {
        SslBundle before = bundle(new Certificates(directory.resolve("before")));
        SslBundle after = bundle(new Certificates(directory.resolve("after")));
        DefaultSslBundleRegistry bundles = new DefaultSslBundleRegistry("pg", before);
        BundleTls tls = new BundleTls(bundles, "pg", false);
        Certificate first = connect(tls, before);

        bundles.updateBundle("pg", after);

        assertThat(connect(tls, after)).isNotEqualTo(first);
    }
}
