package dev.corrosion.discovery.consul;

import dev.corrosion.discovery.catalog.CatalogTables;
import dev.corrosion.discovery.entries.CatalogEntities.Check;
import dev.corrosion.discovery.entries.CatalogEntities.Instance;
import dev.corrosion.discovery.entries.CatalogEntities.Node;
import dev.corrosion.discovery.foreign.ForeignService;
import dev.corrosion.discovery.foreign.LocalService;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Converts entries of the catalogue to the JSON objects of Consul's API. Objects contain all fields but the
 * {@link OmittedFields}, even if empty, since filter expressions may refer to them.
 *
 * @param datacenter datacenter reported for all nodes
 */
record ConsulJsonMapper(String datacenter) {

    Map<String, Object> node(Node node) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("ID", node.id());
        json.put("Node", node.name());
        json.put("Address", node.address());
        json.put("Datacenter", datacenter);
        json.put("TaggedAddresses", Map.of("lan", node.address()));
        json.put("Meta", node.metadata());
        return indexed(json, node.changed(), node.changed());
    }

    Map<String, Object> service(Instance instance) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("Kind", "");
        json.put("ID", instance.id());
        json.put("Service", instance.service());
        json.put("Tags", instance.tags());
        json.put("Address", instance.host());
        json.put("Port", instance.port());
        json.putAll(details(instance));
        json.put("Namespace", instance.namespace());
        return indexed(json, instance.created(), instance.changed());
    }

    /** Element of {@code /v1/health/service}. */
    Map<String, Object> healthService(Instance instance) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("Node", node(instance.node()));
        json.put("Service", service(instance));
        json.put(
                "Checks",
                instance.checks().stream().map(check -> check(instance, check)).toList());
        return json;
    }

    /** Element of {@code /v1/catalog/service}. */
    Map<String, Object> catalogService(Instance instance) {
        Map<String, Object> json = node(instance.node());
        json.put("NodeMeta", json.remove("Meta"));
        json.put("ServiceKind", "");
        json.put("ServiceID", instance.id());
        json.put("ServiceName", instance.service());
        json.put("ServiceTags", instance.tags());
        json.put("ServiceAddress", instance.host());
        json.put("ServicePort", instance.port());
        details(instance).forEach((name, value) -> json.put("Service" + name, value));
        json.put("Namespace", instance.namespace());
        return indexed(json, instance.created(), instance.changed());
    }

    Map<String, Object> check(Instance instance, Check check) {
        return check(
                instance.node().name(),
                check,
                check.ofNode() ? "" : instance.id(),
                check.ofNode() ? "" : instance.service(),
                check.ofNode() ? List.of() : instance.tags());
    }

    Map<String, Object> check(String node, Check ofNode) {
        return check(node, ofNode, "", "", List.of());
    }

    private static Map<String, Object> check(
            String node, Check check, String serviceId, String service, List<String> tags) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("Node", node);
        json.put("CheckID", check.id());
        json.put("Name", check.name());
        json.put("Status", check.status());
        json.put("Notes", check.notes());
        json.put("Output", check.output());
        json.put("ServiceID", serviceId);
        json.put("ServiceName", service);
        json.put("ServiceTags", tags);
        json.put("Type", check.type());
        return json;
    }

    /** Element of {@code /v1/agent/services}, as it was registered. */
    Map<String, Object> registered(LocalService local) {
        ForeignService service = local.service();
        int weight = service.address().weight();
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("Kind", "");
        json.put("ID", service.id());
        json.put("Service", service.name());
        json.put("Tags", service.address().tags());
        json.put("Address", service.address().host());
        json.put("Port", service.address().port());
        json.put("Meta", service.address().metadata());
        json.putAll(ExtraFields.read(local.fields(), weight).json(weight));
        json.put("Namespace", service.namespace());
        json.put("Datacenter", datacenter);
        return json;
    }

    /** Element of {@code /v1/agent/checks}. */
    Map<String, Object> registered(String node, ForeignService service, Check check) {
        return check(
                node, check, service.id(), service.name(), service.address().tags());
    }

    /** Returns the metadata, and the fields that are stored among it. */
    private static Map<String, Object> details(Instance instance) {
        Map<String, String> metadata = new TreeMap<>(instance.metadata());
        String fields = Objects.requireNonNullElse(metadata.remove(CatalogTables.CONSUL_FIELDS), "");
        Map<String, Object> json = ExtraFields.read(fields, instance.weight()).json(instance.weight());
        json.put("Meta", metadata);
        return json;
    }

    /** Adds the times as indexes of the form used for responses. */
    private static Map<String, Object> indexed(Map<String, Object> json, long created, long changed) {
        json.put("CreateIndex", ResponseIndexes.fromTime(created));
        json.put("ModifyIndex", ResponseIndexes.fromTime(changed));
        return json;
    }
}
