package dev.corrosion.console;

import dev.corrosion.http.AccessToken;
import java.util.List;

/**
 * Options of the console. Immutable.
 *
 * @param path path of the page, with a leading slash and without a trailing one
 * @param tokens access tokens, each with its scopes
 * @param localOnly whether only clients on the same machine can connect. They need no token if there are none
 * @param writable whether clients without a token may write, if they need none: users whom the application has authenticated, and
 *     local clients
 */
public record ConsoleOptions(String path, List<AccessToken> tokens, boolean localOnly, boolean writable) {

    public ConsoleOptions {
        tokens = List.copyOf(tokens);
    }
}
