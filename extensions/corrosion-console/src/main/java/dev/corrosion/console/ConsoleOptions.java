package dev.corrosion.console;

import dev.corrosion.internal.access.AccessToken;
import dev.corrosion.internal.access.Scope;
import java.util.List;
import java.util.Set;

/**
 * Options of the console. Immutable.
 *
 * @param path path of the page, with a leading slash and without a trailing one
 * @param tokens access tokens, each with its scopes
 * @param withoutToken what a client may do that needs no token: a user with the authority, or one with a certificate
 * @param admitsCertificates whether a client with a certificate needs no token
 */
public record ConsoleOptions(
        String path, List<AccessToken> tokens, Set<Scope> withoutToken, boolean admitsCertificates) {

    public ConsoleOptions {
        tokens = List.copyOf(tokens);
    }
}
