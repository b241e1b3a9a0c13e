package dev.corrosion.http;

import dev.corrosion.internal.access.LocalUsers;
import dev.corrosion.internal.access.TokenFile;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Connection to a loopback port that has no tokens. Its user is looked up when a request first needs more than discovery. */
public final class LocalConnection {

    private final LocalUsers users;
    private final InetSocketAddress client;
    private final InetSocketAddress server;
    private @Nullable CompletableFuture<Boolean> lookup;

    public LocalConnection(LocalUsers users, InetSocketAddress client, InetSocketAddress server) {
        this.users = users;
        this.client = client;
        this.server = server;
    }

    /** Returns the token that gives all rights; null if the port has none. */
    public @Nullable TokenFile token() {
        return users.token();
    }

    /** Returns whether {@link #hasAllRights} has found that. */
    synchronized boolean isKnownToHaveAllRights() {
        return lookup != null && !lookup.isCompletedExceptionally() && lookup.getNow(false);
    }

    synchronized Mono<Boolean> hasAllRights() {
        if (lookup == null || lookup.isCompletedExceptionally()) {
            lookup = users.hasAllRights(client, server);
        }
        return Mono.fromFuture(lookup, /* suppressCancel= */ true)
                .onErrorMap(e -> ApiException.overloaded("cannot find out the user of this connection: " + e));
    }
}
