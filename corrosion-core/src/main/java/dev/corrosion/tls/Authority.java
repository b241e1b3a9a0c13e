package dev.corrosion.tls;

import dev.corrosion.ActorId;
import dev.corrosion.transport.identity.ActorUri;
import dev.corrosion.transport.identity.Certificates;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A certificate authority (RFC 5280) with a random EC P-256 key, which issues nodes their certificates itself. */
record Authority(X509Certificate certificate, PrivateKey key) {

    /** Start of the validity before the time of issue, to tolerate clock differences. */
    private static final Duration BACKDATED = Duration.ofHours(1);

    /** A certificate with its private key. */
    record Issued(X509Certificate certificate, PrivateKey key) {}

    /** Creates an authority with a new key and a self-signed certificate. */
    static Authority create(String name, Instant now, Duration validity) {
        try {
            KeyPair pair = Certificates.newKey();
            Certificates.Leaf self = content(name, pair, now, now.plus(validity));
            return new Authority(Certificates.authority(self, pair.getPrivate()), pair.getPrivate());
        } catch (GeneralSecurityException e) {
            throw new UsageException("cannot create the authority: " + e.getMessage(), e);
        }
    }

    /**
     * Issues a certificate with a new key, for connections in both directions. It expires at the latest with the
     * certificate of the authority.
     *
     * @param actor actor to which the certificate is bound; null if any node may use it
     * @param tags tags for write rules
     */
    Issued issue(String name, @Nullable ActorId actor, List<String> tags, Instant now, Duration validity) {
        Instant end = now.plus(validity);
        Instant own = certificate.getNotAfter().toInstant();
        if (!own.isAfter(now)) {
            throw new UsageException("the certificate of the authority expired at " + own + ": create a new authority");
        }
        List<String> uris = new ArrayList<>();
        if (actor != null) {
            uris.add(ActorUri.of(actor));
        }
        tags.forEach(tag -> uris.add(ActorUri.ofTag(tag)));
        try {
            KeyPair pair = Certificates.newKey();
            Certificates.Leaf node = content(name, pair, now, end.isBefore(own) ? end : own);
            return new Issued(Certificates.leaf(node, uris, certificate, key), pair.getPrivate());
        } catch (InvalidKeyException e) {
            throw new UsageException(
                    "the key of the authority cannot sign, it must be an elliptic curve key: " + e.getMessage(), e);
        } catch (GeneralSecurityException e) {
            throw new UsageException("cannot create the certificate: " + e.getMessage(), e);
        }
    }

    private static Certificates.Leaf content(String name, KeyPair pair, Instant now, Instant end) {
        return new Certificates.Leaf(
                Certificates.named(name), "", pair.getPublic(), Certificates.newSerial(), now.minus(BACKDATED), end);
    }
}
