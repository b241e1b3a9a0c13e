package dev.corrosion.internal.access;

import dev.corrosion.Corrosion;
import java.net.InetSocketAddress;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides who has all rights on a loopback port without tokens: the node's user and root, who can read its files anyway. Where the
 * system cannot tell the user of a connection, a node with a secret lets them prove that with a {@link TokenFile}. Thread-safe.
 */
public final class LocalUsers {

    private static final Logger log = LoggerFactory.getLogger(LocalUsers.class);

    private static final long ROOT = 0;

    private final SocketOwners owners;
    private final OptionalLong nodeUser;
    private final boolean needsToken;
    private final @Nullable TokenFile token;

    private LocalUsers(
            SocketOwners owners, Corrosion node, InetSocketAddress port, Supplier<@Nullable TokenFile> file) {
        this.owners = owners;
        this.nodeUser = owners.ofListener(port);
        this.needsToken = nodeUser.isEmpty() && !node.status().security().startsWith("development");
        this.token = needsToken ? file.get() : null;
        if (token != null) {
            log.info(
                    "This system cannot tell the user of a connection. To use more than discovery on port {}, send the token in {}",
                    port.getPort(),
                    token.path());
        }
    }

    /** Returns the users of the port of the HTTP API, whose clients find the token themselves. Blocks. */
    public static LocalUsers ofHttp(SocketOwners owners, Corrosion node, InetSocketAddress port) {
        return new LocalUsers(owners, node, port, () -> TokenFile.forPort(node, "http", port.getPort()));
    }

    /** Returns the users of the port for clients of PostgreSQL. Blocks. */
    public static LocalUsers ofPostgres(SocketOwners owners, Corrosion node, InetSocketAddress port) {
        return new LocalUsers(owners, node, port, () -> TokenFile.lasting(node, "postgres"));
    }

    /** Returns the token that gives all rights; null if the port has none. */
    public @Nullable TokenFile token() {
        return token;
    }

    /** Returns whether a connection has all rights without a token. Does not block, but is costly: ask once for a connection. */
    public CompletableFuture<Boolean> hasAllRights(InetSocketAddress client, InetSocketAddress server) {
        if (nodeUser.isEmpty()) {
            return CompletableFuture.completedFuture(!needsToken);
        }
        return owners.ofClient(client, server)
                .thenApply(user -> user.equals(nodeUser) || user.equals(OptionalLong.of(ROOT)));
    }
}
