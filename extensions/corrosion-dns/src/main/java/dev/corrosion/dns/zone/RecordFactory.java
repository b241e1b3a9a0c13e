package dev.corrosion.dns.zone;

import dev.corrosion.discovery.CatalogService;
import dev.corrosion.discovery.CorrosionServiceInstance;
import dev.corrosion.dns.message.RecordType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Prepares the records of services and nodes.
 *
 * @param lookup finds the addresses of instances and nodes that are registered with a host name
 */
record RecordFactory(RecordEncoder encoder, String domain, HostLookup lookup) {

    /**
     * Prepares the records of a service.
     *
     * @param known records of instances that need not be prepared again
     */
    ServiceRecords service(CatalogService service, IdentityHashMap<CorrosionServiceInstance, Endpoint> known) {
        Map<String, Host> hosts = new HashMap<>();
        IdentityHashMap<CorrosionServiceInstance, Endpoint> endpoints = new IdentityHashMap<>();
        Map<String, List<CorrosionServiceInstance>> byTag = new HashMap<>();
        List<CorrosionServiceInstance> candidates = service.candidates();
        for (CorrosionServiceInstance instance : candidates) {
            Endpoint before = known.get(instance);
            Endpoint endpoint =
                    before == null ? endpoint(instance, hosts.computeIfAbsent(instance.getHost(), this::host)) : before;
            endpoints.put(instance, endpoint);
            hosts.putIfAbsent(instance.getHost(), endpoint.host());
            instance.getTags().stream()
                    .map(tag -> tag.toLowerCase(Locale.ROOT))
                    .distinct()
                    .forEach(tag -> byTag.computeIfAbsent(tag, unknown -> new ArrayList<>())
                            .add(instance));
        }
        Function<List<CorrosionServiceInstance>, RecordSet> records = some -> records(CatalogService.best(some).stream()
                // One with the weight of a traffic rule is a copy.
                .map(one -> endpoints.containsKey(one)
                        ? endpoints.get(one)
                        : endpoint(one, hosts.computeIfAbsent(one.getHost(), this::host)))
                .toList());
        return new ServiceRecords(
                records.apply(candidates),
                byTag.entrySet().stream()
                        .collect(Collectors.toUnmodifiableMap(
                                Map.Entry::getKey, tagged -> records.apply(tagged.getValue()))),
                hosts,
                endpoints);
    }

    private Host host(String host) {
        return Host.of(host, domain, encoder, lookup);
    }

    private Endpoint endpoint(CorrosionServiceInstance instance, Host host) {
        byte[] service = encoder.service(weight(instance), instance.getPort(), host.target());
        Stream<String> texts =
                Stream.concat(Stream.of("instance=" + instance.getInstanceId()), entries(instance.getMetadata()));
        return new Endpoint(host, new Answer(service, host.records()), Answer.of(encoder.texts(texts.toList())));
    }

    private static Stream<String> entries(Map<String, String> metadata) {
        return new TreeMap<>(metadata).entrySet().stream().map(entry -> entry.getKey() + "=" + entry.getValue());
    }

    private static int weight(CorrosionServiceInstance instance) {
        try {
            return Math.max(0, Integer.parseInt(instance.getMetadata().getOrDefault("weight", "1")));
        } catch (NumberFormatException e) {
            return 1; // any program may write to the table
        }
    }

    private RecordSet records(List<Endpoint> endpoints) {
        Stream<Answer> services = endpoints.stream()
                .filter(endpoint -> endpoint.host().target().length > 0)
                .map(Endpoint::service);
        return Host.addresses(endpoints.stream().map(Endpoint::host).toList(), encoder)
                .add(RecordType.SRV, Answer.distinct(services))
                .add(RecordType.TXT, endpoints.stream().map(Endpoint::text).toList())
                .build();
    }

    /** Prepares the records of a name that one or several nodes have. */
    NodeRecords nodes(Collection<Node> nodes) {
        Map<String, Host> hosts = new HashMap<>();
        nodes.stream()
                .map(Node::host)
                .filter(host -> !host.isEmpty())
                .forEach(host -> hosts.computeIfAbsent(host, this::host));
        Stream<Answer> texts = nodes.stream()
                .flatMap(node -> entries(node.metadata()))
                .map(entry -> Answer.of(encoder.texts(List.of(entry))));
        return new NodeRecords(
                Host.addresses(hosts.values(), encoder)
                        .addToAny(RecordType.TXT, Answer.distinct(texts))
                        .build(),
                hosts);
    }
}
