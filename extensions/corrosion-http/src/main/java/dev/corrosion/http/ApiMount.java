package dev.corrosion.http;

/**
 * Paths that are served on the port of the HTTP API by a handler of their own. It receives requests as they are, before their client
 * is authenticated, and with their whole path.
 *
 * @param path the path and everything below it, with a leading slash and without a trailing one
 */
public record ApiMount(String path, ApiHandler handler) {

    public ApiMount {
        if (!path.startsWith("/") || path.endsWith("/") || (path + "/").startsWith(HttpApi.ROOT)) {
            throw new IllegalArgumentException("the path must begin with a slash, not end with one, and not be below "
                    + HttpApi.ROOT + ": " + path);
        }
    }

    boolean matches(String requested) {
        return requested.startsWith(path)
                && (requested.length() == path.length() || requested.charAt(path.length()) == '/');
    }
}
