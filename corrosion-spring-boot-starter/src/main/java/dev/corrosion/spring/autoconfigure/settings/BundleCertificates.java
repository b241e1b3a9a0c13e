package dev.corrosion.spring.autoconfigure.settings;

import dev.corrosion.CertificateSource;
import dev.corrosion.CorrosionException;
import dev.corrosion.NodeCertificates;
import dev.corrosion.internal.OpeningException;
import dev.corrosion.internal.OpeningException.Reason;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/** Certificate source that reads a Spring Boot SSL bundle, including its updates. */
public final class BundleCertificates implements CertificateSource {

    private final String name;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile SslBundle bundle;

    /** @throws CorrosionException if the bundle does not exist */
    public BundleCertificates(String name, @Nullable SslBundles bundles) {
        this.name = name;
        if (bundles == null) {
            throw new OpeningException(
                    Reason.CERTIFICATES,
                    "Cannot use the SSL bundle '" + name
                            + "' (corrosion.security.bundle) because SslAutoConfiguration is"
                            + " excluded; include it again");
        }
        try {
            this.bundle = bundles.getBundle(name);
        } catch (NoSuchSslBundleException e) {
            throw new OpeningException(
                    Reason.CERTIFICATES,
                    "SSL bundle '" + name
                            + "' (corrosion.security.bundle) does not exist; define spring.ssl.bundle.pem." + name
                            + ".* or use one of " + bundles.getBundleNames(),
                    e);
        }
        bundles.addBundleUpdateHandler(name, this::replace);
    }

    private void replace(SslBundle updated) {
        bundle = updated;
        listeners.forEach(Runnable::run);
    }

    @Override
    public Runnable onChange(Runnable changed) {
        listeners.add(changed);
        return () -> listeners.remove(changed);
    }

    @Override
    public NodeCertificates load() {
        SslBundle current = bundle;
        try {
            KeyStore keys = current.getStores().getKeyStore();
            KeyStore trusted = current.getStores().getTrustStore();
            if (keys == null) {
                throw new CorrosionException(
                        "SSL bundle '" + name + "' has no private key and certificate for this node; set"
                                + " keystore.certificate and keystore.private-key");
            }
            if (trusted == null) {
                throw new CorrosionException("SSL bundle '" + name + "' has no trusted certificates; set"
                        + " truststore.certificate to the certificate authorities of the cluster");
            }
            String alias = alias(keys, current.getKey().getAlias());
            return new NodeCertificates(key(current, keys, alias), x509(keys.getCertificateChain(alias)), all(trusted));
        } catch (GeneralSecurityException | IllegalStateException e) {
            throw new CorrosionException("Failed to read SSL bundle '" + name + "': " + e.getMessage(), e);
        }
    }

    private String alias(KeyStore keys, @Nullable String wanted) throws GeneralSecurityException {
        if (wanted != null) {
            if (!keys.isKeyEntry(wanted)) {
                throw new CorrosionException("SSL bundle '" + name + "' has no private key with the alias " + wanted);
            }
            return wanted;
        }
        for (String alias : Collections.list(keys.aliases())) {
            if (keys.isKeyEntry(alias)) {
                return alias;
            }
        }
        throw new CorrosionException("SSL bundle '" + name + "' has no private key; set keystore.private-key");
    }

    private PrivateKey key(SslBundle current, KeyStore keys, String alias) throws GeneralSecurityException {
        String password = current.getKey().getPassword();
        if (password == null) {
            password = current.getStores().getKeyStorePassword();
        }
        char[] characters = password == null ? new char[0] : password.toCharArray();
        if (keys.getKey(alias, characters) instanceof PrivateKey key) {
            return key;
        }
        throw new CorrosionException("Entry " + alias + " of SSL bundle '" + name + "' is not a private key");
    }

    private static List<X509Certificate> all(KeyStore trusted) throws GeneralSecurityException {
        List<X509Certificate> found = new ArrayList<>();
        for (String alias : Collections.list(trusted.aliases())) {
            if (trusted.getCertificate(alias) instanceof X509Certificate certificate) {
                found.add(certificate);
            }
        }
        return found;
    }

    private static List<X509Certificate> x509(Certificate @Nullable [] certificates) {
        return certificates == null
                ? List.of()
                : Arrays.stream(certificates)
                        .filter(X509Certificate.class::isInstance)
                        .map(X509Certificate.class::cast)
                        .toList();
    }
}
