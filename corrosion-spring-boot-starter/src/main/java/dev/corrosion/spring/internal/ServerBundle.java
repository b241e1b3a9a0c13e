package dev.corrosion.spring.internal;

import dev.corrosion.CorrosionException;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/**
 * SSL bundle of a server.
 *
 * @param prefix prefix of the server's properties for TLS, such as {@code corrosion.http.ssl}
 * @param needsCertificate whether clients must present a certificate
 */
public record ServerBundle(String prefix, String name, boolean needsCertificate) {

    /** Creates what a server needs for TLS. */
    public interface ContextFactory<T> {
        T create(SslBundle bundle) throws IOException;
    }

    /**
     * Supplies the context for new connections, which is replaced when the bundle is reloaded. Open connections keep theirs.
     *
     * @throws CorrosionException if the bundle cannot be used
     */
    public <T> Supplier<T> follow(@Nullable SslBundles bundles, ContextFactory<T> factory) {
        if (bundles == null) {
            throw new CorrosionException(
                    prefix + ".bundle is set, but no SSL bundles are configured: set spring.ssl.bundle.*");
        }
        AtomicReference<T> current = new AtomicReference<>(load(bundles.getBundle(name), factory));
        bundles.addBundleUpdateHandler(name, bundle -> current.set(load(bundle, factory)));
        return () -> Objects.requireNonNull(current.get());
    }

    private <T> T load(SslBundle bundle, ContextFactory<T> factory) {
        if (needsCertificate && bundle.getStores().getTrustStore() == null) {
            throw new CorrosionException(prefix + ".client-auth=need requires a trust store, and the SSL bundle " + name
                    + " has none: without it, certificates of every public authority would be accepted");
        }
        try {
            return factory.create(bundle);
        } catch (IOException | RuntimeException e) {
            throw new CorrosionException(
                    "cannot create a TLS context from the SSL bundle " + name + ": " + e.getMessage(), e);
        }
    }
}
