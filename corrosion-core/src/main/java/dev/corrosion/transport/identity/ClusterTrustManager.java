package dev.corrosion.transport.identity;

import dev.corrosion.ActorId;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Accepts certificates that an authority of the cluster has issued for a node and that are not revoked. If the
 * authority is derived from a secret, the certificate must be issued directly by it and name an actor. With other
 * authorities, certificate chains are followed (RFC 5280), and an actor is optional. Host names are not checked, since
 * peers are identified by actor ID.
 *
 * <p>Messages of exceptions are written for operators. Immutable and thread-safe.
 */
public final class ClusterTrustManager extends X509ExtendedTrustManager {

    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";

    /** OID of anyExtendedKeyUsage. */
    private static final String ANY_USE = "2.5.29.37.0";

    /** Bit number in the key usage. */
    private static final int DIGITAL_SIGNATURE = 0;

    /** Maximum number of checked certificates of a chain. */
    private static final int MAX_CHAIN = 10;

    private final Set<TrustAnchor> anchors;
    private final NodeIdentity.Kind kind;
    private final Clock clock;
    private final Supplier<Revocations> revocations;

    /** Creates a trust manager without revocations. */
    public ClusterTrustManager(NodeIdentity identity, Clock clock) {
        this(identity, clock, () -> Revocations.NONE);
    }

    /** Creates a trust manager that reads the current revocations at each handshake. */
    public ClusterTrustManager(NodeIdentity identity, Clock clock, Supplier<Revocations> revocations) {
        this.revocations = revocations;
        this.anchors = identity.trustAnchors().stream()
                .map(authority -> new TrustAnchor(authority, null))
                .collect(Collectors.toUnmodifiableSet());
        this.kind = identity.kind();
        this.clock = clock;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        check(chain, CLIENT_AUTH);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        check(chain, CLIENT_AUTH);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        check(chain, CLIENT_AUTH);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        check(chain, SERVER_AUTH);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        check(chain, SERVER_AUTH);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        check(chain, SERVER_AUTH);
    }

    /** Returns nothing. Peers do not need the list, and it would tell strangers which authority to attack. */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }

    private void check(X509Certificate @Nullable [] chain, String purpose) throws CertificateException {
        if (chain == null || chain.length == 0) {
            throw new CertificateException("it has not sent a certificate: only members of this cluster may connect");
        }
        X509Certificate leaf = chain[0];
        // Certificates of these authorities have no intermediate ones, so the rest of the chain is ignored.
        List<X509Certificate> sent = kind == NodeIdentity.Kind.CERTIFICATES
                ? List.of(chain).subList(0, Math.min(chain.length, MAX_CHAIN))
                : List.of(leaf);
        checkDates(leaf);
        if (kind == NodeIdentity.Kind.CERTIFICATES) {
            checkIssued(leaf, sent);
        } else {
            checkSigned(leaf);
        }
        checkUse(leaf, purpose);
        Optional<ActorId> actor =
                kind == NodeIdentity.Kind.CERTIFICATES ? ActorUri.find(leaf) : Optional.of(ActorUri.read(leaf));
        Revocations revoked = revocations.get();
        Optional<String> reason = revoked.reason(sent).or(() -> actor.flatMap(revoked::reason));
        if (reason.isPresent()) {
            throw new CertificateException(
                    reason.get(), new CertPathValidatorException(reason.get(), null, null, -1, BasicReason.REVOKED));
        }
    }

    private void checkDates(X509Certificate leaf) throws CertificateException {
        try {
            leaf.checkValidity(Date.from(clock.instant()));
        } catch (CertificateExpiredException | CertificateNotYetValidException e) {
            boolean expired = e instanceof CertificateExpiredException;
            String message = "its certificate is valid from "
                    + leaf.getNotBefore().toInstant() + " to "
                    + leaf.getNotAfter().toInstant() + ", but the time of this node is " + clock.instant()
                    + ": check the clocks of both machines"
                    + (expired && kind == NodeIdentity.Kind.CERTIFICATES ? ", and renew the certificate" : "");
            throw new CertificateException(
                    message,
                    new CertPathValidatorException(
                            message, e, null, -1, expired ? BasicReason.EXPIRED : BasicReason.NOT_YET_VALID));
        }
    }

    /** Whoever has the key of a secret may issue any certificate, so its signature is the whole proof. Loading PKIX would slow the start. */
    private void checkSigned(X509Certificate leaf) throws CertificateException {
        GeneralSecurityException mismatch = null;
        for (TrustAnchor anchor : anchors) {
            try {
                leaf.verify(anchor.getTrustedCert().getPublicKey());
                return;
            } catch (GeneralSecurityException e) {
                mismatch = e;
            }
        }
        throw new CertificateException(notIssued(leaf), mismatch);
    }

    private void checkIssued(X509Certificate leaf, List<X509Certificate> sent) throws CertificateException {
        try {
            X509CertSelector target = new X509CertSelector();
            target.setCertificate(leaf);
            PKIXBuilderParameters parameters = new PKIXBuilderParameters(anchors, target);
            parameters.setRevocationEnabled(false);
            parameters.setDate(Date.from(clock.instant()));
            parameters.addCertStore(CertStore.getInstance("Collection", new CollectionCertStoreParameters(sent)));
            CertPathBuilder.getInstance("PKIX").build(parameters);
        } catch (CertPathBuilderException e) {
            throw new CertificateException(notIssued(leaf), e);
        } catch (GeneralSecurityException e) {
            throw new CertificateException("its certificate could not be checked: " + e.getMessage(), e);
        }
    }

    private void checkUse(X509Certificate leaf, String purpose) throws CertificateException {
        List<String> purposes = leaf.getExtendedKeyUsage();
        boolean[] usage = leaf.getKeyUsage();
        // External authorities may omit the extended key usage.
        boolean anyPurpose = purposes == null
                ? kind == NodeIdentity.Kind.CERTIFICATES
                : purposes.contains(ANY_USE) && kind == NodeIdentity.Kind.CERTIFICATES;
        boolean allowed = anyPurpose || (purposes != null && purposes.contains(purpose));
        if (leaf.getBasicConstraints() >= 0 || !allowed || (usage != null && !usage[DIGITAL_SIGNATURE])) {
            throw new CertificateException(
                    kind == NodeIdentity.Kind.CERTIFICATES
                            ? "its certificate cannot be used by a node: it must not belong to an authority, must"
                                    + " allow digital signatures, and its extended key usage, if any, must contain"
                                    + " clientAuth and serverAuth"
                            : "its certificate cannot be used by a node");
        }
    }

    private String notIssued(X509Certificate leaf) {
        return switch (kind) {
            case CERTIFICATES ->
                "its certificate (" + leaf.getSubjectX500Principal() + ", issued by " + leaf.getIssuerX500Principal()
                        + ") was not issued by a trusted authority: each node must trust the authorities of all nodes"
                        + " and send its intermediate certificates";
            case DEVELOPMENT ->
                "its certificate was not issued from the random secret of this user: this node has no"
                        + " corrosion.security.secret, so it admits only nodes that have none either, and that run as"
                        + " the same user with the same java.io.tmpdir. Set the same secret on all nodes";
            case SECRET ->
                "its certificate was not issued from this cluster's secret (corrosion.security.secret): set the same"
                        + " one on all nodes";
        };
    }
}
