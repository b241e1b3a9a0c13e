package dev.corrosion.discovery.foreign;

import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;

/** Type of a check, with its parameters. */
public sealed interface CheckKind {

    /** Minimum interval and TTL. */
    Duration MIN_INTERVAL = Duration.ofSeconds(1);

    /** Maximum interval, TTL and timeout. */
    Duration MAX_INTERVAL = Duration.ofDays(1);

    /** Returns the name of the type in the column {@code kind}. */
    String word();

    /**
     * The instance reports its own status. It becomes critical if no report arrives within the TTL.
     *
     * @param ttl maximum time between two reports, from {@link #MIN_INTERVAL} to {@link #MAX_INTERVAL}
     */
    record Ttl(Duration ttl) implements CheckKind {

        public Ttl {
            requireInterval("TTL", ttl);
        }

        @Override
        public String word() {
            return "ttl";
        }
    }

    /**
     * The node sends an HTTP request. 2xx is passing, 429 is a warning, any other status is
     * critical.
     *
     * @param url URL with scheme http or https
     * @param method HTTP method, such as GET
     * @param headers request headers; {@code Host} replaces the one from the URL
     * @param body request body, or an empty string for none
     * @param tls options for https URLs
     * @param interval time between the end of a check and the next one
     * @param timeout timeout of the whole check, including redirects; may exceed the interval
     * @param followsRedirects whether the status that counts is that of the last request after redirects
     */
    record Http(
            URI url,
            String method,
            Map<String, String> headers,
            String body,
            Tls tls,
            Duration interval,
            Duration timeout,
            boolean followsRedirects)
            implements CheckKind {

        /** Maximum length of the body in characters. */
        public static final int MAX_BODY = 4096;

        private static final Pattern TOKEN = Pattern.compile("[!#$%&'*+.^_`|~0-9A-Za-z-]+");

        public Http {
            headers = Map.copyOf(headers);
            requireInterval("Interval", interval);
            requireTimeout(timeout);
            if (url.getHost() == null || !("http".equals(url.getScheme()) || "https".equals(url.getScheme()))) {
                throw new IllegalArgumentException(
                        "Invalid check URL " + url + "; it must be an http or https URL with a host");
            }
            if (!TOKEN.matcher(method).matches()) {
                throw new IllegalArgumentException("Invalid Method '" + method + "' in the check");
            }
            headers.forEach((name, value) -> {
                if (!TOKEN.matcher(name).matches() || value.chars().anyMatch(c -> c < ' ' && c != '\t')) {
                    throw new IllegalArgumentException("Invalid Header '" + name + "' in the check");
                }
            });
            if (body.length() > MAX_BODY) {
                throw new IllegalArgumentException(
                        "Body of the check is too long; the maximum is " + MAX_BODY + " characters");
            }
        }

        @Override
        public String word() {
            return "http";
        }
    }

    /**
     * TLS options of an HTTP check.
     *
     * @param serverName server name for SNI and certificate verification, or an empty string for the host of the URL
     * @param skipVerify whether to accept any certificate
     */
    record Tls(String serverName, boolean skipVerify) {}

    /**
     * The node opens a TCP connection. The check is passing if that succeeds.
     *
     * @param interval time between the end of a check and the next one
     * @param timeout connect timeout; may exceed the interval
     */
    record Tcp(String host, int port, Duration interval, Duration timeout) implements CheckKind {

        private static final int MAX_PORT = 65_535;

        public Tcp {
            requireInterval("Interval", interval);
            requireTimeout(timeout);
            if (host.isBlank() || port < 1 || port > MAX_PORT) {
                throw new IllegalArgumentException(
                        "Invalid TCP address " + host + ":" + port + " in the check; it must be a host and a port");
            }
        }

        @Override
        public String word() {
            return "tcp";
        }
    }

    /** The status is determined by another registry and copied from there. */
    record Elsewhere() implements CheckKind {

        @Override
        public String word() {
            return "elsewhere";
        }
    }

    private static void requireInterval(String name, Duration interval) {
        if (interval.compareTo(MIN_INTERVAL) < 0 || interval.compareTo(MAX_INTERVAL) > 0) {
            throw new IllegalArgumentException("Invalid " + name + " " + interval + " in the check; it must be from "
                    + MIN_INTERVAL + " to " + MAX_INTERVAL);
        }
    }

    private static void requireTimeout(Duration timeout) {
        if (timeout.isZero() || timeout.isNegative() || timeout.compareTo(MAX_INTERVAL) > 0) {
            throw new IllegalArgumentException(
                    "Invalid Timeout " + timeout + " in the check; it must be positive and at most " + MAX_INTERVAL);
        }
    }
}
