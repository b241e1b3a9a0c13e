package dev.corrosion.discovery.consul;

import dev.corrosion.discovery.foreign.CheckKind;
import dev.corrosion.discovery.foreign.CheckStatus;
import dev.corrosion.discovery.foreign.ServiceCheck;
import dev.corrosion.discovery.foreign.Thresholds;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Parses check definitions of Consul's agent API. Unsupported checks (script, gRPC, Docker, alias and others) are
 * rejected instead of ignored, since an instance that is not checked would appear healthy.
 */
final class CheckDefinitionParser {

    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

    private static final Set<String> FIELDS = Set.of(
            "CheckID",
            "ID",
            "ServiceID",
            "Name",
            "Notes",
            "Status",
            "TTL",
            "HTTP",
            "Method",
            "Header",
            "Body",
            "DisableRedirects",
            "TLSServerName",
            "TLSSkipVerify",
            "TCP",
            "TCPUseTLS",
            "Interval",
            "Timeout",
            "SuccessBeforePassing",
            "FailuresBeforeWarning",
            "FailuresBeforeCritical",
            "DeregisterCriticalServiceAfter",
            // Accepted without effect: outputs have a fixed limit, and the namespace is that of the service.
            "OutputMaxSize",
            "Namespace",
            "Partition",
            "Token",
            // Options of unsupported kinds, which have no effect on the others.
            "Shell",
            "GRPCUseTLS",
            "H2PingUseTLS");

    private static final List<String> UNSUPPORTED_KINDS = List.of(
            "Args",
            "ScriptArgs",
            "Script",
            "GRPC",
            "DockerContainerID",
            "AliasNode",
            "AliasService",
            "UDP",
            "OSService",
            "H2PING");

    private CheckDefinitionParser() {}

    /**
     * Parses a check definition.
     *
     * @param id ID of the check if the definition has none
     * @param service name of the service, for the default name of the check
     * @param port port of the service, for TCP checks without a port
     * @throws IllegalArgumentException naming the invalid field
     */
    static ServiceCheck parse(String id, JsonObject fields, String service, int port) {
        String unsupported = fields.firstSet(UNSUPPORTED_KINDS);
        if (unsupported != null) {
            throw new IllegalArgumentException(
                    "Checks with " + unsupported + " are not supported; use TTL, HTTP or TCP");
        }
        fields.requireKnown(FIELDS, "a check definition");
        requireDefaultPartition(fields);
        int failures = fields.number("FailuresBeforeCritical", 0);
        return new ServiceCheck(
                fields.text("CheckID", fields.text("ID", id)),
                fields.text("Name", "Service '" + service + "' check"),
                fields.text("Notes", ""),
                kind(fields, port),
                status(fields.text("Status", "critical")),
                new Thresholds(
                        fields.number("SuccessBeforePassing", 0),
                        fields.number("FailuresBeforeWarning", failures),
                        failures),
                fields.optionalDuration("DeregisterCriticalServiceAfter"));
    }

    static void requireDefaultPartition(JsonObject definition) {
        if (!definition.text("Partition", "default").equals("default")) {
            throw new IllegalArgumentException("Partitions are not supported; remove the field Partition");
        }
    }

    private static CheckKind kind(JsonObject fields, int port) {
        Duration ttl = fields.optionalDuration("TTL");
        String http = fields.text("HTTP");
        String tcp = fields.text("TCP");
        if ((ttl == null ? 0 : 1) + (http == null ? 0 : 1) + (tcp == null ? 0 : 1) != 1) {
            throw new IllegalArgumentException("A check must have exactly one of TTL, HTTP and TCP");
        }
        if (tcp != null && fields.flag("TCPUseTLS")) {
            throw new IllegalArgumentException(
                    "TCPUseTLS is not supported; use a plain TCP check, or an HTTP check with https");
        }
        if (ttl != null) {
            return new CheckKind.Ttl(ttl);
        }
        Duration interval = fields.optionalDuration("Interval");
        if (interval == null) {
            throw new IllegalArgumentException("An HTTP or TCP check must have an Interval, such as 10s");
        }
        Duration configuredTimeout = fields.optionalDuration("Timeout");
        Duration timeout = configuredTimeout == null ? DEFAULT_TIMEOUT : configuredTimeout;
        return http == null
                ? tcp(String.valueOf(tcp), port, interval, timeout)
                : new CheckKind.Http(
                        URI.create(http),
                        fields.text("Method", "GET"),
                        fields.map("Header"),
                        fields.text("Body", ""),
                        new CheckKind.Tls(fields.text("TLSServerName", ""), fields.flag("TLSSkipVerify")),
                        interval,
                        timeout,
                        !fields.flag("DisableRedirects"));
    }

    private static CheckKind tcp(String target, int servicePort, Duration interval, Duration timeout) {
        int colon = target.lastIndexOf(':');
        try {
            String host = colon < 0 ? target : target.substring(0, colon);
            int port = colon < 0 ? servicePort : Integer.parseInt(target.substring(colon + 1));
            return new CheckKind.Tcp(host.replace("[", "").replace("]", ""), port, interval, timeout);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("Invalid TCP '" + target + "'; it must be host:port", e);
        }
    }

    static CheckStatus status(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "passing" -> CheckStatus.PASSING;
            case "warning" -> CheckStatus.WARNING;
            case "critical" -> CheckStatus.CRITICAL;
            default ->
                throw new IllegalArgumentException(
                        "Invalid Status '" + text + "'; it must be passing, warning or critical");
        };
    }
}
