package dev.corrosion.transport.quic.handshake;

import dev.corrosion.ActorId;
import dev.corrosion.transport.Credentials;
import dev.corrosion.transport.identity.ActorUri;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/**
 * Certificate chain of a peer and what it says about it.
 *
 * @param actor actor named by the certificate; null if there is none
 * @param tags tags for write rules
 * @param chain the peer's certificate, then the issuers that it sent
 */
public record PeerCertificate(@Nullable ActorId actor, Set<String> tags, List<X509Certificate> chain) {

    /** Reads the certificates of a TLS session. */
    public static PeerCertificate of(@Nullable SSLEngine engine) throws RefusedException {
        try {
            List<X509Certificate> chain = new ArrayList<>();
            if (engine != null) {
                for (Certificate shown : engine.getSession().getPeerCertificates()) {
                    if (shown instanceof X509Certificate certificate) {
                        chain.add(certificate);
                    }
                }
            }
            if (chain.isEmpty()) {
                throw new RefusedException("it has not sent a certificate");
            }
            return of(chain);
        } catch (SSLPeerUnverifiedException e) {
            throw new RefusedException("it has not sent a certificate", e);
        } catch (CertificateException e) {
            throw new RefusedException(String.valueOf(e.getMessage()), e);
        }
    }

    static PeerCertificate of(List<X509Certificate> chain) throws CertificateException {
        X509Certificate leaf = chain.get(0);
        return new PeerCertificate(ActorUri.find(leaf).orElse(null), ActorUri.tags(leaf), List.copyOf(chain));
    }

    /** Returns the attributes of the peer that are proven by its certificate. */
    public Credentials credentials() {
        return new Credentials(actor, tags);
    }

    public X509Certificate leaf() {
        return chain.get(0);
    }

    /**
     * Returns the cause of a failed handshake, for operators; null if it was not a TLS error, but for example a
     * timeout.
     */
    public static @Nullable String explain(Throwable failure, @Nullable SSLEngine engine) {
        String rejection = ReportingTrustManager.rejection(engine);
        if (rejection != null) {
            return rejection;
        }
        if (!(failure instanceof SSLHandshakeException)) {
            return null;
        }
        String message = String.valueOf(failure.getMessage());
        if (message.contains("PEER_DID_NOT_RETURN_A_CERTIFICATE")) {
            return "it has not sent a certificate: only nodes with this cluster's secret (corrosion.security.secret)"
                    + " or with a certificate of its authority (corrosion.security.bundle) may connect";
        }
        if (message.contains("NO_APPLICATION_PROTOCOL")) {
            return "it does not support the protocol " + QuicContexts.PROTOCOL
                    + ": check whether it is another release or another program";
        }
        return "the TLS handshake failed: " + message;
    }
}
