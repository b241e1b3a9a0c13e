package dev.corrosion;

import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * Key and certificates of a node, issued by the operators' certificate authority.
 *
 * @param privateKey key of the first certificate of the chain, EC or RSA
 * @param chain the node's certificate followed by any intermediate certificates
 * @param trusted authorities that may have issued the certificates of peers, including this node's own
 */
public record NodeCertificates(PrivateKey privateKey, List<X509Certificate> chain, List<X509Certificate> trusted) {

    public NodeCertificates {
        chain = List.copyOf(chain);
        trusted = List.copyOf(trusted);
        if (chain.isEmpty()) {
            throw new CorrosionException("there is no certificate: the node needs one, with those between it and the"
                    + " authority that has issued it");
        }
        if (trusted.isEmpty()) {
            throw new CorrosionException(
                    "there is no authority to trust: name the certificates of those that issue nodes theirs");
        }
    }

    /** Omits the key, so that it cannot reach a log. */
    @Override
    public String toString() {
        return "NodeCertificates[subject=" + chain.get(0).getSubjectX500Principal() + ", trusted=" + trusted.size()
                + "]";
    }
}
