package dev.corrosion.http;

import dev.corrosion.internal.Sha256;
import dev.corrosion.internal.access.Caller;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Authenticates requests by their access token. To prevent timing attacks, digests of secrets are compared in constant time, and
 * always with those of all tokens.
 */
final class Authorization {

    private static final String BEARER = "bearer ";
    private static final String BASIC = "basic ";

    /** Header in which clients of Consul send their token. */
    private static final String CONSUL_TOKEN = "x-consul-token";

    @SuppressWarnings("ArrayRecordComponent") // only ever compared by MessageDigest.isEqual
    private record Known(byte[] digest, Caller caller) {}

    private final List<Known> tokens;

    Authorization(List<AccessToken> tokens) {
        this.tokens = tokens.stream()
                .map(token -> new Known(digest(token.secret()), token.caller()))
                .toList();
    }

    boolean requiresToken() {
        return !tokens.isEmpty();
    }

    /**
     * Returns the client that sent a request.
     *
     * @throws ApiException with status 401 if a token is required and missing or unknown; with status 421 if no tokens are
     *     configured and the request may come from a web page of another site
     */
    Caller caller(ApiRequest request) {
        Set<AccessToken.Scope> granted = request.granted();
        if (granted != null) {
            return new Caller("", AccessToken.internal(granted), Set.of());
        }
        if (tokens.isEmpty()) {
            if (!request.isTrusted()) {
                LocalHost.require(request.header("host"));
            }
            return Caller.TRUSTED;
        }
        byte[] given = digest(token(request));
        Caller found = null;
        for (Known known : tokens) {
            if (MessageDigest.isEqual(known.digest(), given)) {
                found = known.caller();
            }
        }
        if (found == null) {
            throw ApiException.unauthorized("unknown access token");
        }
        return found;
    }

    private static String token(ApiRequest request) {
        String header = request.header("authorization");
        if (header != null && header.toLowerCase(Locale.ROOT).startsWith(BEARER)) {
            return header.substring(BEARER.length()).trim();
        }
        String consul = request.header(CONSUL_TOKEN);
        if (consul != null) {
            return consul.trim();
        }
        if (header != null && header.toLowerCase(Locale.ROOT).startsWith(BASIC)) {
            return password(header.substring(BASIC.length()).trim());
        }
        throw ApiException.unauthorized("access token required: send the header Authorization: Bearer <token>, or the"
                + " token as the password of HTTP Basic");
    }

    /** Clients of Eureka can only send a user and a password. The user has no meaning. */
    private static String password(String credentials) {
        try {
            String decoded = new String(Base64.getDecoder().decode(credentials), StandardCharsets.UTF_8);
            return decoded.substring(decoded.indexOf(':') + 1);
        } catch (IllegalArgumentException e) {
            throw ApiException.unauthorized("the credentials of HTTP Basic are not valid Base64");
        }
    }

    private static byte[] digest(String secret) {
        return Sha256.newDigest().digest(secret.getBytes(StandardCharsets.UTF_8));
    }
}
