package dev.corrosion.discovery.consul;

import dev.corrosion.CorrosionException;
import dev.corrosion.DurationRange;
import dev.corrosion.Secrets;
import dev.corrosion.discovery.catalog.RepeatedTask;
import dev.corrosion.discovery.foreign.CheckKind;
import dev.corrosion.discovery.foreign.CheckStatus;
import dev.corrosion.discovery.foreign.ForeignMirror;
import dev.corrosion.discovery.foreign.ForeignService;
import dev.corrosion.discovery.foreign.ServiceCheck;
import dev.corrosion.spring.internal.NodeFollower;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the services of a Consul agent and their checks into the catalogue, as instances of this node. So applications
 * that have migrated from Consul find those that have not. Polls the agent at an interval and writes only changes.
 * While the agent is unreachable, the last known state is kept.
 */
public final class ConsulBridge implements NodeFollower {

    /** Maximum size of a response in bytes. Responses of an agent are far smaller, but the URL may be wrong. */
    private static final int MAX_RESPONSE_BYTES = 16 << 20;

    private static final Logger log = LoggerFactory.getLogger(ConsulBridge.class);

    private final Settings settings;
    private final ForeignMirror mirror;
    private final HttpClient http;
    private final RepeatedTask timer;

    /**
     * Options of the bridge.
     *
     * @param agent URL of the agent, such as http://localhost:8500
     * @param token Consul ACL token, or null for none
     * @param interval time between two requests
     * @param timeout timeout of connection attempts and requests
     * @param exclude names of services that are not copied, such as those that are also registered here
     * @param namespace namespace in which the copies are registered
     */
    public record Settings(
            URI agent,
            @Nullable String token,
            Duration interval,
            Duration timeout,
            Set<String> exclude,
            String namespace) {

        private static final String PREFIX = "corrosion.discovery.consul.bridge.";

        public Settings {
            token = token == null ? null : Secrets.requireResolved(token, PREFIX + "token");
            require(DurationRange.INTERVAL.typed().problem(interval), "interval");
            require(DurationRange.TIMEOUT.typed().problem(timeout), "timeout");
        }

        private static void require(Optional<String> problem, String name) {
            problem.ifPresent(why -> {
                throw new CorrosionException(PREFIX + name + " " + why);
            });
        }
    }

    public ConsulBridge(Settings settings, ForeignMirror mirror) {
        this.settings = settings;
        this.mirror = mirror;
        this.http = HttpClient.newBuilder().connectTimeout(settings.timeout()).build();
        // After a failure, the last known state stays.
        String purpose = "copy services from the Consul agent at " + settings.agent();
        this.timer = new RepeatedTask("corrosion-consul-bridge", purpose, settings.interval(), () -> {
            copy();
            return settings.interval();
        });
    }

    @Override
    public void start() {
        timer.start(Duration.ZERO);
    }

    @Override
    public void stop() {
        timer.stop();
    }

    @Override
    public boolean isRunning() {
        return timer.isRunning();
    }

    /** Copies the current state once; called by the timer. */
    void copy() throws IOException, InterruptedException {
        Map<String, JsonObject> services = get("/v1/agent/services");
        Map<String, JsonObject> checks = get("/v1/agent/checks");
        List<ForeignService> copies = new ArrayList<>();
        services.forEach((id, service) -> {
            String name = service.text("Service", "");
            if (!settings.exclude().contains(name)) {
                try {
                    copies.add(copy(id, name, service, checks));
                } catch (IllegalArgumentException e) {
                    log.debug("Skipping Consul service {}: {}", id, e.getMessage());
                }
            }
        });
        mirror.show(copies);
    }

    private ForeignService copy(String id, String name, JsonObject service, Map<String, JsonObject> checks) {
        Map<String, String> metadata = new TreeMap<>(service.map("Meta"));
        JsonObject weights = service.object("Weights");
        String address = service.text("Address");
        List<ServiceCheck> serviceChecks = new ArrayList<>();
        checks.forEach((checkId, check) -> {
            String of = check.text("ServiceID");
            // Checks without a service belong to the Consul node and apply to all of its services.
            if (of == null || of.equals(id)) {
                serviceChecks.add(new ServiceCheck(
                        checkId, new CheckKind.Elsewhere(), status(check.text("Status", "critical")), null));
            }
        });
        return new ForeignService(
                id,
                name,
                settings.namespace(),
                new ForeignService.Address(
                        address != null ? address : settings.agent().getHost(),
                        ExtraFields.port(service),
                        "true".equals(metadata.get("secure")) ? "https" : "http",
                        metadata.getOrDefault("zone", ""),
                        Math.max(1, weights == null ? 1 : weights.number("Passing", 1)),
                        service.texts("Tags"),
                        metadata),
                false,
                serviceChecks);
    }

    /** Consul also has the status "maintenance". */
    private static CheckStatus status(String word) {
        return word.equals("maintenance") ? CheckStatus.CRITICAL : CheckDefinitionParser.status(word);
    }

    private Map<String, JsonObject> get(String path) throws IOException, InterruptedException {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(settings.agent().resolve(path)).timeout(settings.timeout());
        if (settings.token() != null) {
            request.header("X-Consul-Token", settings.token());
        }
        HttpResponse<InputStream> response = http.send(request.build(), BodyHandlers.ofInputStream());
        try (InputStream body = response.body()) {
            byte[] bytes = body.readNBytes(MAX_RESPONSE_BYTES + 1);
            if (response.statusCode() != 200 || bytes.length > MAX_RESPONSE_BYTES) {
                throw new IOException("Unexpected response to " + path + ": status " + response.statusCode() + ", "
                        + bytes.length + " bytes; check that the URL is that of a Consul agent and that the token has"
                        + " read access");
            }
            return JsonObject.parse(new String(bytes, StandardCharsets.UTF_8)).objectsByName();
        }
    }
}
