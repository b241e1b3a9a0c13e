package dev.corrosion.transport.identity;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Secrets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * Certificate authority of a cluster with a shared secret. Its key is derived from the secret, so every node can issue
 * its own certificate and check those of other nodes, without a server or files.
 *
 * <p>Everyone who knows the secret can become a member with any identity, so certificates cannot be revoked; only the
 * secret can be changed. Certificates are valid for a long time, since a short validity would not improve security.
 *
 * <p>Immutable and thread-safe. Deriving the key intentionally takes some hundred milliseconds of CPU (see {@link
 * SecretKeys}), so it must not be done on an event loop.
 */
public final class ClusterAuthority {

    /** Start of the validity. It is fixed, since the clock may be wrong when the node starts and be corrected later. */
    private static final Instant VALID_FROM = Instant.EPOCH;

    /** Earliest end of the validity: a machine without a hardware clock starts in 1970. */
    private static final Instant VALID_UNTIL = Instant.parse("2100-01-01T00:00:00Z");

    /** Least validity of a node's certificate. */
    static final Duration LEAF_VALIDITY = Duration.ofDays(3650);

    /**
     * The same for all clusters, since a name derived from the secret would help to guess it. Clusters are
     * distinguished by the key.
     */
    private static final X500Principal SUBJECT = new X500Principal("CN=Corrosion cluster");

    private final KeyPair key;
    private final X509Certificate certificate;
    private final boolean development;

    private ClusterAuthority(KeyPair key, boolean development) {
        this.key = key;
        try {
            this.certificate = Certificates.authority(SUBJECT, key);
        } catch (GeneralSecurityException e) {
            throw new CorrosionException(
                    "cannot create the certificate authority of the cluster: " + e.getMessage(), e);
        }
        this.development = development;
    }

    /**
     * Returns the authority of the nodes with a secret.
     *
     * @throws IllegalArgumentException if the secret is shorter than {@link CorrosionOptions#MIN_SECRET_LENGTH}
     */
    public static ClusterAuthority fromSecret(String secret) {
        return fromSecret(secret, null);
    }

    /**
     * Like {@link #fromSecret(String)}.
     *
     * @param file keeps the derived key for the next start, encrypted; null to derive it each time
     */
    public static ClusterAuthority fromSecret(String secret, @Nullable Path file) {
        if (secret.length() < CorrosionOptions.MIN_SECRET_LENGTH) {
            throw new IllegalArgumentException(
                    "the cluster secret has " + secret.length() + " characters instead of at least "
                            + CorrosionOptions.MIN_SECRET_LENGTH + ": " + Secrets.howToMakeKey());
        }
        return new ClusterAuthority(
                SecretKeys.fromSecret(secret, file == null ? null : new DerivedKeyFile(file)), false);
    }

    /** Returns the authority of nodes without a configured secret, which stay on loopback. */
    public static ClusterAuthority development(String randomKey) {
        return new ClusterAuthority(SecretKeys.fromRandomKey(randomKey), true);
    }

    /** Returns whether an identity accepts the certificates of this authority. */
    public boolean isTrustedBy(NodeIdentity identity) {
        return identity.trustAnchors().stream()
                .anyMatch(anchor -> anchor.getPublicKey().equals(certificate.getPublicKey()));
    }

    /**
     * Issues an identity with a new key and a certificate that names the actor.
     *
     * @param accepted further authorities whose certificates are accepted
     */
    public NodeIdentity issue(ActorId actorId, Instant now, Collection<ClusterAuthority> accepted) {
        Set<X509Certificate> anchors = new HashSet<>();
        anchors.add(certificate);
        accepted.forEach(authority -> anchors.add(authority.certificate));
        try {
            KeyPair pair = Certificates.newKey();
            Certificates.Leaf leaf = new Certificates.Leaf(
                    new X500Principal("CN=" + actorId),
                    ActorUri.of(actorId),
                    pair.getPublic(),
                    Certificates.newSerial(),
                    VALID_FROM,
                    Collections.max(List.of(VALID_UNTIL, now.plus(LEAF_VALIDITY))));
            X509Certificate issued = Certificates.leaf(leaf, SUBJECT, key.getPrivate());
            return new NodeIdentity(
                    actorId,
                    pair.getPrivate(),
                    List.of(issued),
                    anchors,
                    development ? NodeIdentity.Kind.DEVELOPMENT : NodeIdentity.Kind.SECRET);
        } catch (GeneralSecurityException e) {
            throw new CorrosionException("cannot create the certificate of this node: " + e.getMessage(), e);
        }
    }
}
