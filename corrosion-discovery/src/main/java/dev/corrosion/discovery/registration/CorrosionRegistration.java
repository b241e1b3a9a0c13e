package dev.corrosion.discovery.registration;

import dev.corrosion.discovery.ServiceStatus;
import dev.corrosion.internal.AddressText;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.springframework.cloud.client.serviceregistry.Registration;

/**
 * An instance registered by this node. Immutable except for the ports, which are known only after the web servers have
 * started, and for the host if it is the address of the node, which may change.
 *
 * <p>The default instance ID is {@code service:node:port}. It is unique, and stays the same after a restart on the same
 * port.
 */
public final class CorrosionRegistration implements Registration {

    private final String instanceId;
    private final String namespace;
    private final String serviceId;
    private final String node;
    private final Supplier<String> address;
    private final IntSupplier port;
    private final String scheme;
    private final String zone;
    private final String group;
    private final String version;
    private final int weight;
    private final List<String> tags;
    private final Map<String, String> ownMetadata;
    private final Supplier<Map<String, String>> defaultMetadata;
    private final ServiceStatus initialStatus;

    CorrosionRegistration(RegistrationBuilder builder) {
        this.instanceId = builder.instanceId;
        this.namespace = builder.namespace;
        this.serviceId = builder.serviceId;
        this.node = builder.node;
        this.address = builder.host;
        this.port = builder.port;
        this.scheme = builder.scheme;
        this.ownMetadata = Map.copyOf(builder.metadata);
        this.defaultMetadata = builder.defaultMetadata;
        this.zone = valueOrMetadata(builder.zone, "zone");
        this.group = valueOrMetadata(builder.group, "group");
        this.version = valueOrMetadata(builder.version, "version");
        this.weight = builder.weight();
        this.tags = List.copyOf(builder.tags);
        this.initialStatus = builder.initialStatus;
    }

    /**
     * Creates a builder. {@link CorrosionServiceRegistry#registration} returns one that is preset with this node and
     * its host.
     */
    public static RegistrationBuilder builder(String serviceId, String node, String host) {
        return new RegistrationBuilder(serviceId, node, host);
    }

    private String valueOrMetadata(String value, String key) {
        return value.isEmpty() ? ownMetadata.getOrDefault(key, "") : value;
    }

    @Override
    public String getInstanceId() {
        return instanceId.isEmpty() ? serviceId + ":" + node + ":" + getPort() : instanceId;
    }

    /** Returns the namespace. The instance is visible only to applications in the same one. */
    public String getNamespace() {
        return namespace;
    }

    @Override
    public String getServiceId() {
        return serviceId;
    }

    /** Returns the host name or address; an IPv6 address is in brackets. */
    @Override
    public String getHost() {
        return AddressText.bracketed(address());
    }

    @Override
    public int getPort() {
        return port.getAsInt();
    }

    @Override
    public boolean isSecure() {
        return "https".equals(scheme);
    }

    @Override
    public String getScheme() {
        return scheme;
    }

    @Override
    public URI getUri() {
        return URI.create(scheme + "://" + getHost() + ":" + getPort());
    }

    /** Returns the zone, or an empty string. */
    public String getZone() {
        return zone;
    }

    /** Returns the group, or an empty string. */
    public String getGroup() {
        return group;
    }

    /** Returns the version of the application, or an empty string. */
    public String getVersion() {
        return version;
    }

    /** Returns the weight, at least 1. */
    public int getWeight() {
        return weight;
    }

    /** Returns the tags in the order in which they were added. */
    public List<String> getTags() {
        return tags;
    }

    /** Returns the status that applies until another one is set. */
    public ServiceStatus getInitialStatus() {
        return initialStatus;
    }

    /**
     * Returns the given metadata, and {@code secure}, {@code weight}, {@code zone}, {@code group}, {@code version} and
     * {@code tags}.
     */
    @Override
    public Map<String, String> getMetadata() {
        Map<String, String> all = ownMetadata();
        all.put("secure", String.valueOf(isSecure()));
        all.put("weight", String.valueOf(weight));
        putUnlessEmpty(all, "zone", zone);
        putUnlessEmpty(all, "group", group);
        putUnlessEmpty(all, "version", version);
        putUnlessEmpty(all, "tags", String.join(",", tags));
        return all;
    }

    private static void putUnlessEmpty(Map<String, String> all, String key, String value) {
        if (!value.isEmpty()) {
            all.put(key, value);
        }
    }

    /** Returns the host; an IPv6 address is not in brackets. */
    String address() {
        return address.get();
    }

    /** Returns the given metadata without the entries derived from other fields. */
    Map<String, String> ownMetadata() {
        Map<String, String> all = new TreeMap<>(defaultMetadata.get());
        all.keySet().removeIf(key -> ownMetadata.containsKey(key.replace('.', '-')));
        all.putAll(ownMetadata);
        return all;
    }

    @Override
    public String toString() {
        return "CorrosionRegistration[" + getInstanceId() + " at " + scheme + "://" + getHost() + ":" + getPort() + "]";
    }
}
