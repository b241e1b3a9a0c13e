package dev.corrosion.transport.identity;

import dev.corrosion.ActorId;
import dev.corrosion.NodeCertificates;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;

/**
 * Certificate and key of a node, and the authorities that it trusts.
 *
 * @param actorId actor ID of the node
 * @param privateKey key of the first certificate; never leaves the process
 * @param chain certificate of the node, then the intermediate certificates up to the authority
 * @param trustAnchors authorities whose certificates are accepted from peers
 * @param kind origin of the certificates
 */
public record NodeIdentity(
        ActorId actorId,
        PrivateKey privateKey,
        List<X509Certificate> chain,
        Set<X509Certificate> trustAnchors,
        Kind kind) {

    /** Origin of an identity. */
    public enum Kind {
        /** Derived from the random secret that the nodes of one user share on a machine. Only for loopback addresses. */
        DEVELOPMENT,
        /** Derived from the secret of the cluster. */
        SECRET,
        /** Issued by an external authority. The certificates need not name an actor. */
        CERTIFICATES
    }

    public NodeIdentity {
        chain = List.copyOf(chain);
        trustAnchors = Set.copyOf(trustAnchors);
    }

    /** Returns the certificate of the node. */
    public X509Certificate certificate() {
        return chain.get(0);
    }

    public boolean development() {
        return kind == Kind.DEVELOPMENT;
    }

    /** Returns whether this identity was created from the same certificates and key. */
    public boolean consistsOf(NodeCertificates certificates) {
        return kind == Kind.CERTIFICATES
                && chain.equals(certificates.chain())
                && trustAnchors.equals(Set.copyOf(certificates.trusted()))
                && privateKey.equals(certificates.privateKey());
    }

    /** Omits the key, so that it cannot reach a log. */
    @Override
    public String toString() {
        return "NodeIdentity[actorId=" + actorId + ", kind=" + kind + "]";
    }
}
