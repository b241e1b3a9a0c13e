package dev.corrosion.discovery;

import dev.corrosion.discovery.catalog.Shares;
import dev.corrosion.internal.AddressText;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.DefaultServiceInstance;

/**
 * Service instance from the catalogue. Instances are shared, so the inherited setters must not be called.
 *
 * <p>The metadata contains what was registered and, from their own columns, {@code zone}, {@code group}, {@code
 * version}, {@code weight}, {@code secure} and {@code tags}, where Spring Cloud and applications look for them. It also
 * contains {@code standing}, unless that is {@link Standing#UP}. If a traffic rule changes its calls, {@code traffic-rule}
 * says so, and {@code weight} is the one that follows from the rule.
 */
public final class CorrosionServiceInstance extends DefaultServiceInstance {

    private final String nodeId;
    private final String scheme;
    private final List<String> tags;
    private final String status;
    private final Standing standing;
    private final Shares.@Nullable Share share;

    /** Null until it is asked for: most instances are never called from here, and it would double their size. */
    private volatile @Nullable URI uri;

    /**
     * Creates an instance with standing {@link Standing#UP}.
     *
     * @param nodeId ID of the node that registered it
     * @param host name or address; an IPv6 address is put into brackets
     * @throws IllegalArgumentException if scheme, host and port do not form a URI
     */
    public CorrosionServiceInstance(
            String instanceId,
            String serviceId,
            String nodeId,
            String host,
            int port,
            boolean secure,
            String scheme,
            Map<String, String> metadata) {
        this(instanceId, serviceId, nodeId, host, port, secure, scheme, metadata, List.of(), "UP", Standing.UP, null);
    }

    CorrosionServiceInstance(
            String instanceId,
            String serviceId,
            String nodeId,
            String host,
            int port,
            boolean secure,
            String scheme,
            Map<String, String> metadata,
            List<String> tags,
            String status,
            Standing standing,
            Shares.@Nullable Share share) {
        super(instanceId, serviceId, AddressText.bracketed(host), port, secure, Map.copyOf(metadata));
        this.nodeId = nodeId;
        this.scheme = scheme.isEmpty() ? (secure ? "https" : "http") : scheme;
        this.tags = List.copyOf(tags);
        this.status = status;
        this.standing = standing;
        this.share = share;
        createUri(); // throws if there is none
    }

    /** Returns the instances with the weights that traffic rules give them, without those that get no calls. */
    static List<CorrosionServiceInstance> weighted(List<CorrosionServiceInstance> chosen) {
        var weights = Shares.weights(chosen, one -> one.share, CorrosionServiceInstance::weight);
        return weights.isEmpty()
                ? chosen
                : chosen.stream().flatMap(one -> one.with(weights.get(one))).toList();
    }

    private long weight() {
        return Shares.weight(getMetadata().getOrDefault("weight", ""));
    }

    private Stream<CorrosionServiceInstance> with(Shares.@Nullable Weight weight) {
        if (weight == null || weight.value() == 0) {
            return Stream.empty();
        }
        Map<String, String> all = new HashMap<>(getMetadata());
        all.putAll(weight.metadata());
        return Stream.of(copy(getServiceId(), all, standing));
    }

    CorrosionServiceInstance copy(String service, Map<String, String> metadata, Standing now) {
        String id = String.valueOf(getInstanceId());
        return new CorrosionServiceInstance(
                id, service, nodeId, getHost(), getPort(), isSecure(), scheme, metadata, tags, status, now, share);
    }

    private URI createUri() {
        return URI.create(scheme + "://" + getHost() + ":" + getPort());
    }

    /**
     * Returns the ID of the node that registered it: the one in which it runs, or the one that registered it for
     * another process.
     */
    public String getNodeId() {
        return nodeId;
    }

    /** Returns whether it should be called, as seen by this node. */
    public Standing getStanding() {
        return standing;
    }

    /** Returns the registered status: the name of a {@link ServiceStatus}, unless another program wrote the row. */
    public String getStatus() {
        return status;
    }

    /** Returns the tags in the order of registration. */
    public List<String> getTags() {
        return tags;
    }

    /** Returns the zone, or an empty string. */
    public String getZone() {
        return getMetadata().getOrDefault("zone", "");
    }

    /** Returns the version of the application, or an empty string. */
    public String getVersion() {
        return getMetadata().getOrDefault("version", "");
    }

    @Override
    public String getScheme() {
        return scheme;
    }

    @Override
    public URI getUri() {
        URI known = uri;
        if (known == null) {
            known = createUri();
            uri = known;
        }
        return known;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof CorrosionServiceInstance that
                        && super.equals(that)
                        && nodeId.equals(that.nodeId)
                        && scheme.equals(that.scheme)
                        && tags.equals(that.tags)
                        && status.equals(that.status)
                        && standing == that.standing
                        && Objects.equals(share, that.share));
    }

    @Override
    public int hashCode() {
        return Objects.hash(super.hashCode(), nodeId, scheme);
    }
}
