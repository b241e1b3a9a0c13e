package dev.corrosion.discovery;

import dev.corrosion.discovery.catalog.Shares;
import dev.corrosion.internal.AddressText;
import java.net.URI;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.DefaultServiceInstance;

/**
 * Service instance from the catalogue. Spring Cloud's discovery clients return copies, which the caller may change. The instances of
 * {@link CorrosionDiscovery} are shared: their metadata is immutable, and their setters must not be called.
 *
 * <p>The metadata contains what was registered and, from their own columns, {@code zone}, {@code group}, {@code
 * version}, {@code weight}, {@code secure} and {@code tags}, where Spring Cloud and applications look for them. It also
 * contains {@code standing}, unless that is {@link Standing#UP}. If a traffic rule changes its calls, {@code traffic-rule}
 * says so, and {@code weight} is the one that follows from the rule.
 */
public final class CorrosionServiceInstance extends DefaultServiceInstance {

    private final String nodeId;
    private final List<String> tags;
    private final String status;
    private final Standing standing;
    private final Shares.@Nullable Share share;
    private final boolean isCopy;
    private String scheme;

    /** The metadata of a copy, from the first time that it is asked for. Most callers never ask. */
    private volatile @Nullable Map<String, String> ownMetadata;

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
        this.isCopy = false;
        createUri(); // throws if there is none
    }

    /** Creates a copy that may be changed. */
    CorrosionServiceInstance(CorrosionServiceInstance of) {
        super(of.getInstanceId(), of.getServiceId(), of.getHost(), of.getPort(), of.isSecure(), of.metadata());
        this.nodeId = of.nodeId;
        this.scheme = of.scheme;
        this.tags = of.tags;
        this.status = of.status;
        this.standing = of.standing;
        this.share = of.share;
        this.isCopy = true;
    }

    boolean isCopy() {
        return isCopy;
    }

    /** Returns the instances with the weights that traffic rules give them, without those that get no calls. */
    static List<CorrosionServiceInstance> weighted(List<CorrosionServiceInstance> chosen) {
        var weights = Shares.weights(chosen, one -> one.share, CorrosionServiceInstance::weight);
        return weights.isEmpty()
                ? chosen
                : chosen.stream().flatMap(one -> one.with(weights.get(one))).toList();
    }

    private long weight() {
        return Shares.weight(metadata().getOrDefault("weight", ""));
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
        int port = getPort() >= 0 ? getPort() : isSecure() ? 443 : 80; // after setUri without a port
        return URI.create(scheme + "://" + getHost() + ":" + port);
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
        return metadata().getOrDefault("zone", "");
    }

    /** Returns the version of the application, or an empty string. */
    public String getVersion() {
        return metadata().getOrDefault("version", "");
    }

    @Override
    public Map<String, String> getMetadata() {
        if (isCopy && ownMetadata == null) {
            synchronized (this) {
                if (ownMetadata == null) {
                    ownMetadata = new LinkedHashMap<>(super.getMetadata());
                }
            }
        }
        return metadata();
    }

    private Map<String, String> metadata() {
        Map<String, String> own = ownMetadata;
        return own != null ? own : super.getMetadata();
    }

    @Override
    public void setHost(String host) {
        super.setHost(host);
        uri = null;
    }

    @Override
    public void setPort(int port) {
        super.setPort(port);
        uri = null;
    }

    @Override
    public void setSecure(boolean secure) {
        super.setSecure(secure);
        if (scheme.equals(secure ? "http" : "https")) {
            scheme = secure ? "https" : "http";
        }
        uri = null;
    }

    @Override
    public void setUri(URI changed) {
        super.setUri(changed);
        scheme = Objects.requireNonNullElse(changed.getScheme(), scheme);
        uri = null;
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
                        && Objects.equals(getInstanceId(), that.getInstanceId())
                        && Objects.equals(getServiceId(), that.getServiceId())
                        && Objects.equals(getHost(), that.getHost())
                        && getPort() == that.getPort()
                        && isSecure() == that.isSecure()
                        && metadata().equals(that.metadata())
                        && nodeId.equals(that.nodeId)
                        && scheme.equals(that.scheme)
                        && tags.equals(that.tags)
                        && status.equals(that.status)
                        && standing == that.standing
                        && Objects.equals(share, that.share));
    }

    @Override
    public int hashCode() {
        return Objects.hash(getInstanceId(), getServiceId(), getHost(), getPort(), nodeId, scheme);
    }

    @Override
    public String toString() {
        return new DefaultServiceInstance(getInstanceId(), getServiceId(), getHost(), getPort(), isSecure(), metadata())
                .toString();
    }
}
