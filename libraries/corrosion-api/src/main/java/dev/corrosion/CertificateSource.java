package dev.corrosion;

import java.nio.file.Path;

/**
 * Source of a node's key and certificates. It is read at the start, every {@link #CHECK_SECONDS} seconds, and when it
 * reports a change. Invalid certificates are ignored, and the node keeps the previous ones.
 *
 * <p>Called on threads that may block, never by two at a time.
 */
public interface CertificateSource {

    /** Interval of the checks for new certificates, in seconds. */
    int CHECK_SECONDS = 5;

    /**
     * Loads the current key and certificates. Called every few seconds.
     *
     * @throws CorrosionException if they cannot be read; the message says what to do
     */
    NodeCertificates load();

    /**
     * Registers a callback for changes of the result of {@link #load}. Sources that do not detect changes ignore it.
     *
     * @return removes the callback
     */
    default Runnable onChange(Runnable changed) {
        return () -> {};
    }

    /**
     * Returns a source that reads PEM files.
     *
     * @param certificate the node's certificate followed by any intermediate certificates
     * @param privateKey unencrypted key: PKCS #8, or the older forms for EC and RSA
     * @param trusted certificates of the authorities that issue the certificates of nodes
     */
    static CertificateSource files(Path certificate, Path privateKey, Path trusted) {
        return new CertificateFiles(certificate, privateKey, trusted);
    }
}
