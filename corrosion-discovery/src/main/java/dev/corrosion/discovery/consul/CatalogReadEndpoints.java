package dev.corrosion.discovery.consul;

import dev.corrosion.discovery.consul.CatalogEntities.Check;
import dev.corrosion.discovery.consul.CatalogEntities.Instance;
import dev.corrosion.discovery.consul.CatalogEntities.Node;
import dev.corrosion.http.ApiException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Handles requests below {@code /v1/catalog/} and {@code /v1/health/}: the services and nodes of the whole cluster. */
final class CatalogReadEndpoints {

    private static final Set<String> STATES = Set.of("any", "passing", "warning", "critical");

    private final ConsulJsonMapper mapper;

    CatalogReadEndpoints(ConsulJsonMapper mapper) {
        this.mapper = mapper;
    }

    /**
     * Returns the query for a request.
     *
     * @param topic first two segments of the path, such as {@code health/service}
     * @param name rest of the path, or an empty string
     * @throws ApiException 400 if the path is unknown
     */
    ResponseQuery query(String topic, String name, ReadParameters parameters) {
        if (name.isEmpty() != topic.matches("catalog/(datacenters|nodes|services)")) {
            throw ConsulAgentApi.unsupported(parameters.path());
        }
        return switch (topic) {
            case "catalog/datacenters" -> source -> List.of(mapper.datacenter());
            case "catalog/nodes" -> nodes(parameters);
            case "catalog/node" -> node(name, parameters);
            case "catalog/services" -> services(parameters);
            case "catalog/service" ->
                instances(name, parameters, mapper::catalogService, mapper.catalogService(Instance.SAMPLE));
            case "health/service" ->
                instances(name, parameters, mapper::healthService, mapper.healthService(Instance.SAMPLE));
            case "health/checks" ->
                checks(
                        parameters,
                        source -> checksOfInstances(source.instances(parameters.namespace(), name).stream()
                                .filter(parameters::test)
                                .toList()));
            case "health/node" -> checks(parameters, source -> checksOfNode(source, name, parameters));
            case "health/state" -> state(name, parameters);
            default -> throw ConsulAgentApi.unsupported(parameters.path());
        };
    }

    private ResponseQuery nodes(ReadParameters parameters) {
        Filter filter = parameters.filter(mapper.node(Node.SAMPLE));
        return source -> source.nodes().stream()
                .filter(node -> parameters.testMetadata(node.metadata()))
                .map(mapper::node)
                .filter(filter::test)
                .toList();
    }

    /** Consul's clients expect {@code null} for an unknown node. */
    private ResponseQuery node(String name, ReadParameters parameters) {
        Filter filter = parameters.filter(mapper.service(Instance.SAMPLE));
        return source -> {
            Node node = source.nodes().stream()
                    .filter(any -> any.is(name))
                    .findFirst()
                    .orElse(null);
            if (node == null) {
                return null;
            }
            Map<String, Object> services = new TreeMap<>();
            source.instances(parameters.namespace()).stream()
                    .filter(instance -> instance.node().id().equals(node.id()))
                    .map(mapper::service)
                    .filter(filter::test)
                    .forEach(service -> services.put(String.valueOf(service.get("ID")), service));
            return Map.of("Node", mapper.node(node), "Services", services);
        };
    }

    /** Returns the names of services with their tags. */
    private ResponseQuery services(ReadParameters parameters) {
        Filter filter = parameters.filter(mapper.catalogService(Instance.SAMPLE));
        return source -> source.instances(parameters.namespace()).stream()
                .filter(parameters::test)
                .filter(instance -> filter.test(mapper.catalogService(instance)))
                .collect(Collectors.groupingBy(
                        Instance::service,
                        TreeMap::new,
                        Collectors.flatMapping(
                                instance -> instance.tags().stream(), Collectors.toCollection(TreeSet::new))));
    }

    private ResponseQuery instances(
            String service,
            ReadParameters parameters,
            Function<Instance, Map<String, Object>> converter,
            Map<String, Object> sample) {
        Filter filter = parameters.filter(sample);
        return source -> {
            List<Instance> all = source.instances(parameters.namespace(), service);
            return (parameters.passing() ? passing(all) : all.stream())
                    .filter(parameters::test)
                    .map(converter)
                    .filter(filter::test)
                    .toList();
        };
    }

    /**
     * Returns the instances that callers should choose. Unlike {@code healthy_instances}, Consul leaves out those with a
     * warning, and includes those without a port.
     */
    private static Stream<Instance> passing(List<Instance> all) {
        List<Instance> candidates = all.stream()
                .filter(instance -> instance.chosen()
                        || (instance.port() == 0
                                && !instance.host().isEmpty()
                                && !instance.status().equals("critical")))
                .filter(instance -> instance.checks().stream()
                        .noneMatch(check -> !check.ofNode() && check.status().equals("warning")))
                .toList();
        Predicate<Instance> up = instance -> instance.status().equals("passing");
        return candidates.stream().anyMatch(up)
                ? candidates.stream().filter(up.or(Instance::chosen))
                : candidates.stream();
    }

    private ResponseQuery checks(ReadParameters parameters, Function<CatalogSource, Stream<Map<String, Object>>> all) {
        Filter filter = parameters.filter(mapper.check(Instance.SAMPLE, Check.SAMPLE));
        return source -> all.apply(source).filter(filter::test).toList();
    }

    private ResponseQuery state(String state, ReadParameters parameters) {
        if (!STATES.contains(state)) {
            throw ApiException.badRequest("Invalid state '" + state + "'; it must be one of " + new TreeSet<>(STATES));
        }
        return checks(parameters, source -> {
            List<Map<String, Object>> checks = new ArrayList<>();
            source.nodes().stream()
                    .filter(node -> parameters.testMetadata(node.metadata()))
                    .map(mapper::check)
                    .forEach(checks::add);
            allChecks(source.instances(parameters.namespace()).stream()
                            .filter(parameters::test)
                            .toList())
                    .forEach(checks::add);
            return checks.stream().filter(check -> state.equals("any") || state.equals(check.get("Status")));
        });
    }

    private Stream<Map<String, Object>> checksOfNode(CatalogSource source, String name, ReadParameters parameters) {
        return Stream.concat(
                source.nodes().stream().filter(node -> node.is(name)).map(mapper::check),
                allChecks(source.instances(parameters.namespace()).stream()
                        .filter(instance -> instance.node().is(name))
                        .toList()));
    }

    /** Returns the checks of instances, and the maintenance of their nodes. */
    private Stream<Map<String, Object>> allChecks(List<Instance> instances) {
        Map<String, Map<String, Object>> byNode = new TreeMap<>();
        for (Instance instance : instances) {
            instance.checks().stream()
                    .filter(check -> check.id().equals(CatalogEntities.NODE_MAINTENANCE) && check.ofNode())
                    .forEach(check -> byNode.put(instance.node().id(), mapper.check(instance, check)));
        }
        return Stream.concat(byNode.values().stream(), checksOfInstances(instances));
    }

    /** Returns the checks of instances, without the checks of their nodes. */
    private Stream<Map<String, Object>> checksOfInstances(List<Instance> instances) {
        return instances.stream().flatMap(instance -> instance.checks().stream()
                .filter(check -> !check.ofNode())
                .map(check -> mapper.check(instance, check)));
    }
}
