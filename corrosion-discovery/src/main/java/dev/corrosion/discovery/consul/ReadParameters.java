package dev.corrosion.discovery.consul;

import dev.corrosion.discovery.consul.filter.Filter;
import dev.corrosion.discovery.consul.filter.FilterParser;
import dev.corrosion.discovery.consul.filter.GoBoolean;
import dev.corrosion.discovery.entries.CatalogEntities.Instance;
import dev.corrosion.http.ApiException;
import dev.corrosion.http.ApiExtension.Call;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Parsed parameters of a read request. Unsupported parameters are rejected, unless they have no effect here.
 *
 * @param tags tags that an instance must have, all of them
 * @param nodeMetadata metadata that the node of an instance must have, all of it, each as {@code key:value}
 * @param passing whether to return only instances that callers should choose
 * @param expression filter expression, or an empty string
 */
record ReadParameters(
        String path,
        String namespace,
        List<String> tags,
        List<String> nodeMetadata,
        boolean passing,
        String expression) {

    static final String TAG = "tag";
    static final String PASSING = "passing";
    static final String NODE_META = "node-meta";

    /** Parameters are kept in memory for waiting requests and for indexes. */
    private static final int MAX_VALUES = 64;

    /** Parameters about consistency, caching and formatting, which are the same for all responses here. */
    private static final Set<String> WITHOUT_EFFECT = Set.of(
            "stale",
            "consistent",
            "cached",
            "pretty",
            "token",
            "relay-factor",
            "local-only",
            "merge-central-config",
            "max-age",
            "stale-if-error");

    private static final Set<String> COMMON =
            Set.of("ns", "namespace", "dc", "near", "partition", "ap", "filter", "index", "wait", "hash");

    /** Values for parameters that a request does not set. */
    record Defaults(String namespace, String datacenter) {}

    /** @param pathParameters supported parameters in addition to the common ones */
    static ReadParameters of(Call call, Defaults defaults, Set<String> pathParameters) {
        requireKnown(call, name -> COMMON.contains(name) || pathParameters.contains(name));
        require(call, "dc", Set.of(defaults.datacenter()), "The only datacenter is " + defaults.datacenter());
        require(
                call,
                "near",
                Set.of("_agent"),
                "Only near=_agent is supported, since instances are not sorted by distance");
        return new ReadParameters(
                call.path(),
                namespace(call, defaults),
                all(call, TAG),
                all(call, NODE_META),
                call.query().containsKey(PASSING) && flag(call, PASSING),
                call.query().getOrDefault("filter", ""));
    }

    static String namespace(Call call, Defaults defaults) {
        require(call, "partition", Set.of("default"), "Partitions are not supported");
        require(call, "ap", Set.of("default"), "Partitions are not supported");
        String name = call.query().getOrDefault("ns", call.query().getOrDefault("namespace", ""));
        return name.isEmpty() ? defaults.namespace() : name;
    }

    static void requireKnown(Call call, Predicate<String> known) {
        for (String name : call.parameters().keySet()) {
            if (!known.test(name) && !WITHOUT_EFFECT.contains(name)) {
                throw ApiException.badRequest("Unknown parameter " + name + " for " + call.path());
            }
        }
    }

    private static void require(Call call, String name, Set<String> allowed, String message) {
        String value = call.query().getOrDefault(name, "");
        if (!value.isEmpty() && !allowed.contains(value)) {
            throw ApiException.badRequest(message + ": " + name + "=" + value);
        }
    }

    private static List<String> all(Call call, String name) {
        List<String> values = call.parameters().getOrDefault(name, List.of());
        if (values.size() > MAX_VALUES) {
            throw ApiException.badRequest("Parameter " + name + " may be given at most " + MAX_VALUES + " times");
        }
        return values.isEmpty()
                ? List.of()
                : values.stream().filter(value -> !value.isEmpty()).toList();
    }

    /** Returns a boolean parameter. Without a value it is true. */
    static boolean flag(Call call, String name) {
        String value = call.query().getOrDefault(name, "");
        return value.isEmpty() || GoBoolean.parse(name, value);
    }

    /** Returns about how much memory these parameters take. */
    long bytes() {
        return Stream.of(List.of(path, namespace, expression), tags, nodeMetadata)
                .flatMap(List::stream)
                .mapToLong(text -> 50 + 2L * text.length())
                .sum();
    }

    /** Returns whether all instances are wanted, whatever their tags, nodes and fields. */
    boolean acceptsAll() {
        return tags.isEmpty() && nodeMetadata.isEmpty() && expression.isBlank();
    }

    boolean test(Instance instance) {
        return tags.stream().allMatch(tag -> instance.tags().stream().anyMatch(tag::equalsIgnoreCase))
                && testMetadata(instance.node().metadata());
    }

    boolean testMetadata(Map<String, String> metadata) {
        return nodeMetadata.stream().allMatch(wanted -> {
            int colon = wanted.indexOf(':');
            return colon < 0
                    ? metadata.containsKey(wanted)
                    : wanted.substring(colon + 1).equals(metadata.get(wanted.substring(0, colon)));
        });
    }

    /** Returns the filter, validated for entries with the fields of the given one and the {@link OmittedFields}. */
    Filter filter(Map<String, ?> sample, Map<String, ?> omitted) {
        return expression.isBlank()
                ? Filter.NONE
                : FilterParser.parse(expression).withOmitted(omitted).requireFor(sample);
    }
}
