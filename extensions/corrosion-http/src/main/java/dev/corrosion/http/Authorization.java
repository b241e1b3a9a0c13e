package dev.corrosion.http;

import dev.corrosion.internal.Sha256;
import dev.corrosion.internal.access.AccessToken;
import dev.corrosion.internal.access.Caller;
import dev.corrosion.internal.access.Scope;
import dev.corrosion.internal.access.TokenFile;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Authenticates requests by their access token or, if there are no tokens, by their certificate or local user. To prevent timing
 * attacks, digests of secrets are compared in constant time, and always with those of all tokens.
 */
final class Authorization {

    private static final String BEARER = "bearer ";
    private static final String BASIC = "basic ";

    /** Header in which clients of Consul send their token. */
    private static final String CONSUL_TOKEN = "x-consul-token";

    /** Headers by which proxies mark the requests of their clients. */
    private static final List<String> FORWARDED = List.of(
            Caller.FORWARDED_HEADER,
            "forwarded",
            "via",
            "x-forwarded-for",
            "x-forwarded-host",
            "x-forwarded-port",
            "x-forwarded-prefix",
            "x-forwarded-proto",
            "x-forwarded-server",
            "x-real-ip");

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
     * Returns the client that sent a request, as far as the request itself shows that. A local client is {@link Caller#OTHER_USER}
     * until {@link #withUser} has looked at its connection.
     *
     * @throws ApiException with status 401 if a token is required and missing or unknown; with status 421 if no tokens are
     *     configured and the request may come from a web page of another site
     */
    Caller caller(ApiRequest request) {
        Set<Scope> granted = request.granted();
        if (granted != null) {
            return new Caller("", granted, Set.of());
        }
        if (tokens.isEmpty()) {
            return request.hasCertificate() ? Caller.TRUSTED : local(request);
        }
        return holder(request, tokens);
    }

    private static Caller local(ApiRequest request) {
        LocalConnection connection = request.localConnection();
        if (connection == null) {
            TokenFile file = request.tokenFile();
            if (file == null) {
                throw ApiException.unauthorized("log in to the application as a user with the authority that"
                        + " corrosion.http.authority names, or set corrosion.http.tokens and send one of those tokens");
            }
            return holder(request, List.of(new Known(digest(file.secret()), Caller.TRUSTED)));
        }
        TokenFile file = connection.token();
        String given = file == null ? null : token(request);
        if (file != null && given != null && MessageDigest.isEqual(digest(file.secret()), digest(given))) {
            return Caller.TRUSTED;
        }
        LocalHost.require(request.header("host"));
        for (String name : FORWARDED) {
            if (request.header(name) != null) {
                throw ApiException.unauthorized(
                        "a proxy has forwarded this request (header " + name
                                + "), so it needs a token: set corrosion.http.tokens on the node, and send one of those tokens");
            }
        }
        return connection.isKnownToHaveAllRights() && !isCheck(request) ? Caller.TRUSTED : Caller.OTHER_USER;
    }

    /** A node sends health checks for whoever has registered them, so the user of their connection proves nothing. */
    private static boolean isCheck(ApiRequest request) {
        return request.header(Caller.CHECK_HEADER) != null;
    }

    /** Returns the client of a request that may need more than discovery, for which {@link #caller} has returned OTHER_USER. */
    static Mono<Caller> withUser(ApiRequest request, Mono<Caller> otherUser) {
        return isCheck(request)
                ? otherUser
                : Objects.requireNonNull(request.localConnection())
                        .hasAllRights()
                        .flatMap(all -> all ? Mono.just(Caller.TRUSTED) : otherUser);
    }

    private static Caller holder(ApiRequest request, List<Known> tokens) {
        String token = token(request);
        if (token == null) {
            throw ApiException.unauthorized(
                    "access token required: send the header Authorization: Bearer <token>, or the"
                            + " token as the password of HTTP Basic");
        }
        byte[] given = digest(token);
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

    private static @Nullable String token(ApiRequest request) {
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
        return null;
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
