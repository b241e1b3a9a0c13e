package dev.corrosion.discovery.foreign;

import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * An instance that a process registers through a node.
 *
 * @param id ID of the instance, unique on the node
 * @param name name of the service
 * @param address address and metadata
 * @param maintenance whether it is in maintenance mode, in which it is not returned to callers
 */
public record ForeignService(
        String id, String name, String namespace, Address address, boolean maintenance, List<ServiceCheck> checks) {

    /** Maximum length of IDs and names in characters. */
    public static final int MAX_TEXT = 256;

    /** Maximum number of checks. */
    public static final int MAX_CHECKS = 32;

    /** Maximum number of tags. */
    public static final int MAX_TAGS = 256;

    /** Maximum number of metadata entries. */
    public static final int MAX_METADATA = 64;

    /** Maximum length of a metadata value in characters. */
    public static final int MAX_METADATA_VALUE = 512;

    private static final int MAX_PORT = 65_535;

    /**
     * Address and metadata of an instance.
     *
     * @param weight share of the calls relative to other instances, at least 1
     */
    public record Address(
            String host,
            int port,
            String scheme,
            String zone,
            int weight,
            List<String> tags,
            Map<String, String> metadata) {

        public Address {
            tags = List.copyOf(tags);
            metadata = Collections.unmodifiableMap(new TreeMap<>(metadata));
            requireText("Address", host);
            if (port < 0 || port > MAX_PORT) {
                throw new IllegalArgumentException(
                        "Invalid Port " + port + " of the service; it must be from 0 to " + MAX_PORT);
            }
            if (weight < 1) {
                throw new IllegalArgumentException(
                        "Invalid weight " + weight + " of the service; it must be at least 1");
            }
            if (tags.size() > MAX_TAGS || metadata.size() > MAX_METADATA) {
                throw new IllegalArgumentException(
                        "A service can have at most " + MAX_TAGS + " tags and " + MAX_METADATA + " metadata entries");
            }

            metadata.forEach((key, value) -> {
                requireText("metadata key", key);
                if (value.length() > MAX_METADATA_VALUE) {
                    throw new IllegalArgumentException("Metadata value of '" + key + "' has " + value.length()
                            + " characters; the maximum is " + MAX_METADATA_VALUE);
                }
            });
        }
    }

    public ForeignService {
        checks = List.copyOf(checks);
        requireText("ID", id);
        requireText("Name", name);
        requireText("Namespace", namespace);
        if (checks.size() > MAX_CHECKS) {
            throw new IllegalArgumentException("A service can have at most " + MAX_CHECKS + " checks");
        }
        Set<String> ids = new HashSet<>();
        for (ServiceCheck check : checks) {
            if (!ids.add(check.id())) {
                throw new IllegalArgumentException("Duplicate check ID '" + check.id() + "' in the service");
            }
        }
    }

    ForeignService inMaintenance(boolean wanted) {
        return new ForeignService(id, name, namespace, address, wanted, checks);
    }

    ForeignService withHost(String host) {
        Address moved = new Address(
                host,
                address.port(),
                address.scheme(),
                address.zone(),
                address.weight(),
                address.tags(),
                address.metadata());
        return new ForeignService(id, name, namespace, moved, maintenance, checks);
    }

    ForeignService withChecks(List<ServiceCheck> others) {
        return new ForeignService(id, name, namespace, address, maintenance, others);
    }

    private static void requireText(String field, String text) {
        if (text.isBlank() || text.length() > MAX_TEXT) {
            throw new IllegalArgumentException(
                    "Invalid " + field + " of the service; it must have from 1 to " + MAX_TEXT + " characters");
        }
    }
}
