package dev.corrosion.discovery.registration;

import dev.corrosion.Internal;
import dev.corrosion.discovery.ServiceStatus;
import dev.corrosion.discovery.catalog.CallableHost;
import dev.corrosion.discovery.catalog.ServiceName;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Builder for {@link CorrosionRegistration}. Not thread-safe. Setters throw {@link IllegalArgumentException} for
 * invalid values.
 */
public final class RegistrationBuilder {

    private static final int MAX_PORT = 65_535;
    private static final int MAX_WEIGHT = 1_000_000;

    /** Maximum length of names, IDs and tags in characters. */
    private static final int MAX_TEXT = 512;

    private static final Pattern SCHEME = Pattern.compile("[a-zA-Z][a-zA-Z0-9+.-]*");

    String serviceId = "";
    final String node;
    String instanceId = "";
    String namespace = "default";
    Supplier<String> host = () -> "";
    IntSupplier port = () -> 0;
    String scheme = "http";
    String zone = "";
    String group = "";
    String version = "";
    Set<String> tags = new LinkedHashSet<>();
    Map<String, String> metadata = new LinkedHashMap<>();
    Supplier<Map<String, String>> defaultMetadata = Map::of;
    ServiceStatus initialStatus = ServiceStatus.UP;
    private @Nullable Integer weight;

    RegistrationBuilder(String serviceId, String node, String host) {
        this.node = node;
        serviceId(serviceId);
        host(host);
    }

    /** Sets the name of the service. It is converted by {@link ServiceName#host}. */
    public RegistrationBuilder serviceId(String name) {
        if (name.isBlank()) {
            throw new IllegalArgumentException(
                    "The service has no name; set spring.application.name or corrosion.discovery.service-name");
        }
        this.serviceId = ServiceName.host(requireText("service name", name));
        return this;
    }

    /** Sets the ID of the instance, which must be unique in this application. */
    public RegistrationBuilder instanceId(String id) {
        this.instanceId = requireText("instance ID", id);
        return this;
    }

    /** Sets the namespace. Default: {@code default}. */
    public RegistrationBuilder namespace(String name) {
        this.namespace = requireText("namespace", name);
        return this;
    }

    /** Sets the name or address at which callers reach the instance. */
    public RegistrationBuilder host(String nameOrAddress) {
        String checked = HostAddresses.unbracketed(CallableHost.check(requireText("host", nameOrAddress)));
        return host(() -> checked);
    }

    /** Sets a host that may change; evaluated on each use. For the auto-configuration; not part of the API. */
    @Internal
    public RegistrationBuilder host(Supplier<String> later) {
        this.host = later;
        return this;
    }

    /** Sets the port, or 0 if the instance cannot be called. */
    public RegistrationBuilder port(int number) {
        if (number < 0 || number > MAX_PORT) {
            throw new IllegalArgumentException("Port " + number + " is invalid; it must be from 0 to " + MAX_PORT);
        }
        return port(() -> number);
    }

    /** Sets a port that is not known yet; evaluated on each use. */
    public RegistrationBuilder port(IntSupplier later) {
        this.port = later;
        return this;
    }

    /** Sets the scheme; {@code https} marks the instance as secure. Default: {@code http}. */
    public RegistrationBuilder scheme(String name) {
        if (!SCHEME.matcher(name).matches()) {
            throw new IllegalArgumentException("'" + name + "' is not a valid URI scheme, such as http or https");
        }
        this.scheme = name;
        return this;
    }

    /** Sets the zone. */
    public RegistrationBuilder zone(String name) {
        this.zone = name;
        return this;
    }

    /** Sets the group. */
    public RegistrationBuilder group(String name) {
        this.group = name;
        return this;
    }

    /** Sets the version of the application. */
    public RegistrationBuilder version(String name) {
        this.version = name;
        return this;
    }

    /** Sets the weight. Default: {@code weight} in the metadata, else 1. */
    public RegistrationBuilder weight(int share) {
        this.weight = checkedWeight(share);
        return this;
    }

    /** Adds a tag. */
    public RegistrationBuilder tag(String tag) {
        tags.add(requireText("tag", tag));
        return this;
    }

    /** Replaces the tags. */
    public RegistrationBuilder tags(Iterable<String> all) {
        tags = new LinkedHashSet<>();
        all.forEach(this::tag);
        return this;
    }

    /** Adds an entry to the metadata. */
    public RegistrationBuilder metadata(String key, String value) {
        metadata.put(requireText("metadata key", key), value);
        return this;
    }

    /** Replaces the metadata. */
    public RegistrationBuilder metadata(Map<String, String> all) {
        metadata = new LinkedHashMap<>();
        all.forEach(this::metadata);
        return this;
    }

    /**
     * Sets metadata that is not known yet; evaluated on each use. An entry is left out if the other metadata has its
     * key, also with hyphens in place of dots.
     */
    public RegistrationBuilder defaultMetadata(Supplier<Map<String, String>> later) {
        this.defaultMetadata = later;
        return this;
    }

    /** Sets the status that applies until another one is set. Default: UP. */
    public RegistrationBuilder initialStatus(ServiceStatus status) {
        this.initialStatus = status;
        return this;
    }

    /** Returns the tags set so far. */
    public List<String> tags() {
        return new ArrayList<>(tags);
    }

    /** Returns the metadata set so far. */
    public Map<String, String> metadata() {
        return new LinkedHashMap<>(metadata);
    }

    /** Creates the registration. */
    public CorrosionRegistration build() {
        return new CorrosionRegistration(this);
    }

    /** Returns the weight. Falls back to the metadata, which is where Spring Cloud LoadBalancer reads it from. */
    int weight() {
        return weight != null ? weight : parseWeight(metadata.getOrDefault("weight", "1"));
    }

    static int parseWeight(String value) {
        try {
            return checkedWeight(Integer.parseInt(value.strip()));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(
                    "Metadata weight '" + value + "' is invalid; it must be a whole number", e);
        }
    }

    private static int checkedWeight(int weight) {
        if (weight < 1 || weight > MAX_WEIGHT) {
            throw new IllegalArgumentException("Weight " + weight + " is invalid; it must be from 1 to " + MAX_WEIGHT);
        }
        return weight;
    }

    static String requireText(String field, String value) {
        if (value.isBlank() || value.length() > MAX_TEXT || value.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException(
                    "Invalid " + field + " '" + value + "'; it must have 1 to " + MAX_TEXT + " printable characters");
        }
        return value;
    }
}
