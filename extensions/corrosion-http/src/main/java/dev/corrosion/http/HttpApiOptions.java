package dev.corrosion.http;

import dev.corrosion.internal.access.AccessToken;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Options of the HTTP API. Immutable.
 *
 * @param tokens access tokens. If there are any, every request needs one; otherwise the certificate or the local user of a client decides
 * @param durable whether subscriptions are kept on disk, so that clients can resume them after a restart or a crash of the node
 * @param limits limits of requests and results
 */
public record HttpApiOptions(List<AccessToken> tokens, boolean durable, HttpApiLimits limits) {

    /** Default options: no tokens, durable subscriptions, default limits. */
    public static final HttpApiOptions DEFAULT = new HttpApiOptions(List.of(), true, HttpApiLimits.DEFAULT);

    public HttpApiOptions {
        tokens = List.copyOf(tokens);
        Set<String> secrets = new HashSet<>();
        for (AccessToken token : tokens) {
            if (!secrets.add(token.secret())) {
                throw new IllegalArgumentException("token " + token.name()
                        + " has the same secret as another token: use a different secret for each");
            }
        }
    }
}
