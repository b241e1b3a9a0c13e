package dev.corrosion.discovery.foreign;

import dev.corrosion.spring.StandardJsonParser;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.springframework.boot.json.JsonWriter;

/**
 * Converts checks to and from JSON in the table {@code checks}, so that a restarted node resumes them. Durations are in
 * milliseconds. Missing fields have their default value, since the row may have been written by an earlier release.
 */
final class CheckDefinitionJson {

    private static final JsonWriter<Map<String, Object>> JSON = JsonWriter.standard();

    private CheckDefinitionJson() {}

    static String write(ServiceCheck check) {
        Map<String, Object> json = new LinkedHashMap<>();
        CheckKind kind = check.kind();
        if (kind instanceof CheckKind.Ttl ttl) {
            json.put("ttl", ttl.ttl().toMillis());
        } else if (kind instanceof CheckKind.Http http) {
            json.put("url", http.url().toString());
            json.put("method", http.method());
            json.put("headers", new TreeMap<>(http.headers()));
            json.put("body", http.body());
            json.put("serverName", http.tls().serverName());
            json.put("skipVerify", http.tls().skipVerify());
            json.put("interval", http.interval().toMillis());
            json.put("timeout", http.timeout().toMillis());
            if (!http.followsRedirects()) {
                json.put("disableRedirects", true);
            }
        } else if (kind instanceof CheckKind.Tcp tcp) {
            json.put("host", tcp.host());
            json.put("port", tcp.port());
            json.put("interval", tcp.interval().toMillis());
            json.put("timeout", tcp.timeout().toMillis());
        }
        json.put("name", check.name());
        json.put("notes", check.notes());
        json.put("successBeforePassing", check.thresholds().successBeforePassing());
        json.put("failuresBeforeWarning", check.thresholds().failuresBeforeWarning());
        json.put("failuresBeforeCritical", check.thresholds().failuresBeforeCritical());
        Duration deregisterAfter = check.deregisterAfter();
        if (deregisterAfter != null) {
            json.put("deregisterAfter", deregisterAfter.toMillis());
        }
        return JSON.writeToString(json);
    }

    /** @throws RuntimeException if the definition is invalid */
    static ServiceCheck read(String id, String word, CheckStatus status, String definition) {
        Map<String, Object> json = StandardJsonParser.INSTANCE.parseMap(definition);
        CheckKind kind =
                switch (word) {
                    case "ttl" -> new CheckKind.Ttl(millis(json, "ttl"));
                    case "http" ->
                        new CheckKind.Http(
                                URI.create(text(json, "url")),
                                text(json, "method"),
                                headers(Objects.requireNonNull(json.get("headers"), "headers")),
                                text(json, "body", ""),
                                new CheckKind.Tls(
                                        text(json, "serverName", ""),
                                        Boolean.parseBoolean(text(json, "skipVerify", "false"))),
                                millis(json, "interval"),
                                millis(json, "timeout"),
                                !Boolean.parseBoolean(text(json, "disableRedirects", "false")));
                    case "tcp" ->
                        new CheckKind.Tcp(
                                text(json, "host"),
                                Integer.parseInt(text(json, "port")),
                                millis(json, "interval"),
                                millis(json, "timeout"));
                    case "elsewhere" -> new CheckKind.Elsewhere();
                    default -> throw new IllegalArgumentException("Unknown kind of check: " + word);
                };
        return new ServiceCheck(
                id,
                text(json, "name", id),
                text(json, "notes", ""),
                kind,
                status,
                new Thresholds(
                        number(json, "successBeforePassing"),
                        number(json, "failuresBeforeWarning"),
                        number(json, "failuresBeforeCritical")),
                json.containsKey("deregisterAfter") ? millis(json, "deregisterAfter") : null);
    }

    private static Map<String, String> headers(Object json) {
        Map<String, String> headers = new LinkedHashMap<>();
        ((Map<?, ?>) json).forEach((name, value) -> headers.put(String.valueOf(name), String.valueOf(value)));
        return headers;
    }

    private static String text(Map<String, Object> json, String key) {
        return String.valueOf(Objects.requireNonNull(json.get(key), key));
    }

    private static String text(Map<String, Object> json, String key, String fallback) {
        return json.containsKey(key) ? text(json, key) : fallback;
    }

    private static int number(Map<String, Object> json, String key) {
        return Integer.parseInt(text(json, key, "0"));
    }

    private static Duration millis(Map<String, Object> json, String key) {
        return Duration.ofMillis(Long.parseLong(text(json, key)));
    }
}
