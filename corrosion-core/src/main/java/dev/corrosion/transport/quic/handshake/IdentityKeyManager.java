package dev.corrosion.transport.quic.handshake;

import dev.corrosion.transport.identity.NodeIdentity;
import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Presents the only certificate of a node in both directions, even if the peer asks for other issuers. The peer checks
 * it and reports why it refuses it.
 *
 * <p>Passing key and chain to Netty instead would be slow: it stores them in a PKCS #12 keystore, which derives a key
 * with 10 000 iterations for each of two operations. That takes 250 ms of CPU in a new JVM, twice for each identity.
 * Immutable and thread-safe.
 */
final class IdentityKeyManager extends X509ExtendedKeyManager {

    private static final String ALIAS = "node";
    private static final String[] NONE = {};

    private final PrivateKey key;
    private final X509Certificate[] chain;

    IdentityKeyManager(NodeIdentity identity) {
        this.key = identity.privateKey();
        this.chain = identity.chain().toArray(X509Certificate[]::new);
    }

    @Override
    public @Nullable String chooseEngineClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, SSLEngine engine) {
        return Arrays.stream(keyTypes).anyMatch(this::matches) ? ALIAS : null;
    }

    @Override
    public @Nullable String chooseEngineServerAlias(String keyType, Principal @Nullable [] issuers, SSLEngine engine) {
        return matches(keyType) ? ALIAS : null;
    }

    @Override
    public @Nullable String chooseClientAlias(String[] keyTypes, Principal @Nullable [] issuers, Socket socket) {
        return Arrays.stream(keyTypes).anyMatch(this::matches) ? ALIAS : null;
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal @Nullable [] issuers, Socket socket) {
        return matches(keyType) ? ALIAS : null;
    }

    @Override
    public String[] getClientAliases(String keyType, Principal @Nullable [] issuers) {
        return matches(keyType) ? new String[] {ALIAS} : NONE;
    }

    @Override
    public String[] getServerAliases(String keyType, Principal @Nullable [] issuers) {
        return getClientAliases(keyType, issuers);
    }

    @Override
    public X509Certificate @Nullable [] getCertificateChain(String alias) {
        return ALIAS.equals(alias) ? chain.clone() : null;
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
        return ALIAS.equals(alias) ? key : null;
    }

    private boolean matches(String keyType) {
        return keyType.equals(key.getAlgorithm());
    }
}
