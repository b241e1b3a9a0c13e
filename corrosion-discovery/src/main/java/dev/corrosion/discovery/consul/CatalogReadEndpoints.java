package dev.corrosion.discovery.consul;

import dev.corrosion.discovery.catalog.LookupMemory;
import dev.corrosion.discovery.consul.filter.Filter;
import dev.corrosion.discovery.entries.CatalogEntities;
import dev.corrosion.discovery.entries.CatalogEntities.Check;
import dev.corrosion.discovery.entries.CatalogEntities.Instance;
import dev.corrosion.discovery.entries.CatalogEntities.Node;
import dev.corrosion.discovery.entries.CatalogView;
import dev.corrosion.http.ApiException;
import java.util.ArrayList;
import java.util.HashSet;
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

    private static final Set<String> WITHOUT_NAME = Set.of("catalog/datacenters", "catalog/nodes", "catalog/services");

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
        if (name.isEmpty() != WITHOUT_NAME.contains(topic)) {
            throw ConsulAgentApi.unsupported(parameters.path());
        }
        return switch (topic) {
            case "catalog/datacenters" -> source -> List.of(mapper.datacenter());
            case "catalog/nodes" -> nodes(parameters);
            case "catalog/node" -> node(name, parameters);
            case "catalog/services" -> services(parameters);
            case "catalog/service" ->
                instances(name, parameters, mapper::catalogService, OmittedFields.CATALOG_SERVICE);
            case "health/service" -> instances(name, parameters, mapper::healthService, OmittedFields.HEALTH_SERVICE);
            case "health/checks" ->
                checks(
                        parameters,
                        source -> checksOfInstances(
                                source.instances(parameters.namespace(), name).stream()
                                        .filter(parameters::test),
                                instance -> false));
            case "health/node" -> checks(parameters, source -> checksOf(source, parameters, node -> node.is(name)));
            case "health/state" -> state(name, parameters);
            default -> throw ConsulAgentApi.unsupported(parameters.path());
        };
    }

    /** Returns the part of the catalogue that the {@link #query} with these arguments reads. */
    static CatalogScope scope(String topic, String name, ReadParameters parameters) {
        return switch (topic) {
            case "catalog/datacenters", "catalog/nodes" -> CatalogScope.NODES;
            case "catalog/service", "health/service", "health/checks" ->
                CatalogScope.service(parameters.namespace(), name);
            case "catalog/services" ->
                parameters.acceptsAll() ? CatalogScope.serviceList(parameters.namespace()) : CatalogScope.CATALOG;
            default -> CatalogScope.CATALOG;
        };
    }

    private ResponseQuery nodes(ReadParameters parameters) {
        Filter filter = parameters.filter(mapper.node(Node.SAMPLE), OmittedFields.NODE);
        return source -> source.nodes().stream()
                .filter(node -> parameters.testMetadata(node.metadata()))
                .map(mapper::node)
                .filter(filter::test)
                .toList();
    }

    /** Consul's clients expect {@code null} for an unknown node. */
    private ResponseQuery node(String name, ReadParameters parameters) {
        Filter filter = parameters.filter(mapper.service(Instance.SAMPLE), OmittedFields.SERVICE);
        return source -> {
            Node node = source.nodes().stream()
                    .filter(any -> any.is(name))
                    .findFirst()
                    .orElse(null);
            if (node == null) {
                return null;
            }
            Map<String, Object> services = new TreeMap<>();
            source.instancesWhere(parameters.namespace(), row -> row.nodeId().equals(node.id())).stream()
                    .map(mapper::service)
                    .filter(filter::test)
                    .forEach(service -> services.put(String.valueOf(service.get("ID")), service));
            return new TreeMap<>(Map.of("Node", mapper.node(node), "Services", services));
        };
    }

    /** Returns the names of services with their tags. */
    private ResponseQuery services(ReadParameters parameters) {
        if (parameters.acceptsAll()) {
            return source -> source.tagsByService(parameters.namespace());
        }
        Filter filter = parameters.filter(mapper.catalogService(Instance.SAMPLE), OmittedFields.CATALOG_SERVICE);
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
            Map<String, ?> omitted) {
        Filter filter = parameters.filter(converter.apply(Instance.SAMPLE), omitted);
        return source -> {
            List<Instance> all = source.instances(parameters.namespace(), service);
            return LookupMemory.array((parameters.passing() ? passing(all) : all.stream())
                    .filter(parameters::test)
                    .map(converter)
                    .filter(filter::test));
        };
    }

    /**
     * Returns the instances that callers should choose. Unlike {@code healthy_instances}, Consul leaves out those with a
     * warning, and includes those without a port. consul-template drops those whose checks do not all pass, so a last resort is
     * reported as passing.
     */
    private static Stream<Instance> passing(List<Instance> all) {
        Predicate<Instance> candidate = instance -> (instance.chosen()
                        || (instance.port() == 0
                                && !instance.host().isEmpty()
                                && !instance.status().equals("critical")))
                && instance.checks().stream()
                        .noneMatch(check -> !check.ofNode() && check.status().equals("warning"));
        Predicate<Instance> up = instance -> instance.status().equals("passing");
        return all.stream()
                .filter(all.stream().anyMatch(candidate.and(up)) ? candidate.and(up.or(Instance::chosen)) : candidate)
                .map(Instance::passing);
    }

    private ResponseQuery checks(ReadParameters parameters, Function<CatalogView, Stream<Map<String, Object>>> all) {
        Filter filter = parameters.filter(mapper.check(Instance.SAMPLE, Check.SAMPLE), OmittedFields.CHECK);
        return source -> LookupMemory.array(all.apply(source).filter(filter::test));
    }

    private ResponseQuery state(String state, ReadParameters parameters) {
        if (!STATES.contains(state)) {
            throw ApiException.badRequest("Invalid state '" + state + "'; it must be one of " + new TreeSet<>(STATES));
        }
        return checks(
                parameters, source -> checksOf(source, parameters, node -> parameters.testMetadata(node.metadata()))
                        .filter(check -> state.equals("any") || state.equals(check.get("Status"))));
    }

    /**
     * Returns the checks of some nodes, their maintenance, and the checks of their instances.
     *
     * <p>Fabio calls an instance that has a passing check, unless {@code serfHealth} is critical for the name of its node. Names are
     * not unique here. So a failed node that shares its name with a working one has that check under its ID, and a lost instance that
     * the check does not cover has only critical checks.
     */
    private Stream<Map<String, Object>> checksOf(CatalogView source, ReadParameters parameters, Predicate<Node> nodes) {
        List<Instance> instances =
                source.instancesWhere(parameters.namespace(), row -> nodes.test(source.node(row.nodeId())));
        Map<String, Map<String, Object>> maintenance = new TreeMap<>();
        Set<String> needed = new HashSet<>();
        for (Instance instance : instances) {
            if (instance.chosen()) {
                needed.add(instance.node().id());
            }
            instance.checks().stream()
                    .filter(check -> check.id().equals(CatalogEntities.NODE_MAINTENANCE) && check.ofNode())
                    .forEach(check -> maintenance.put(instance.node().id(), mapper.check(instance, check)));
        }
        List<Node> selected = source.nodes().stream().filter(nodes).toList();
        Set<String> workingNames = selected.stream()
                .filter(node -> !node.hasFailed(needed.contains(node.id())))
                .map(Node::name)
                .collect(Collectors.toSet());
        List<Map<String, Object>> ofNodes = new ArrayList<>();
        Set<String> failedNames = new HashSet<>();
        for (Node node : selected) {
            boolean failed = node.hasFailed(needed.contains(node.id()));
            String name = failed && workingNames.contains(node.name()) ? node.id() : node.name();
            ofNodes.add(mapper.check(node.name(), Check.standing("Membership state of the node", node.standing(), "")));
            ofNodes.add(mapper.check(name, Check.serfHealth(failed)));
            if (failed) {
                failedNames.add(name);
            }
        }
        ofNodes.addAll(maintenance.values());
        return Stream.concat(
                ofNodes.stream(),
                checksOfInstances(
                        instances.stream(),
                        instance -> instance.lost()
                                && !failedNames.contains(instance.node().name())));
    }

    /**
     * Returns the checks of instances, without the checks of their nodes.
     *
     * @param outdated selects the instances whose checks are all reported as critical
     */
    private Stream<Map<String, Object>> checksOfInstances(Stream<Instance> instances, Predicate<Instance> outdated) {
        return instances.flatMap(instance -> instance.checks().stream()
                .filter(check -> !check.ofNode())
                .map(check -> outdated.test(instance)
                        ? check.reportedAs("critical", "The node that ran this check is gone")
                        : check)
                .map(check -> mapper.check(instance, check)));
    }
}
