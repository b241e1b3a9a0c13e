package dev.corrosion.discovery.consul;

import dev.corrosion.discovery.catalog.CatalogTables;
import dev.corrosion.discovery.foreign.ForeignService;
import dev.corrosion.discovery.foreign.LocalService;
import dev.corrosion.discovery.foreign.LocalServices;
import dev.corrosion.discovery.foreign.ServiceCheck;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Parses service definitions: the body of {@code PUT /v1/agent/service/register}. */
final class ServiceDefinitionParser {

    private static final Set<String> FIELDS = Set.of(
            "ID",
            "Name",
            "Address",
            "Port",
            "Ports",
            "Locality",
            "Tags",
            "Meta",
            "Weights",
            "Namespace",
            "Check",
            "Checks",
            "Partition",
            "TaggedAddresses",
            // Accepted without effect: other nodes do not change the row, and tokens are read from a header.
            "EnableTagOverride",
            "Token",
            // Returned by read requests, and sent back by clients that register what they have read.
            "CreateIndex",
            "ModifyIndex",
            "ContentHash",
            "Datacenter");

    private static final List<String> UNSUPPORTED = List.of("Kind", "SocketPath", "PeerName", "AI");

    private ServiceDefinitionParser() {}

    /**
     * Parses a service definition.
     *
     * @param namespace namespace if the definition has none
     * @param local knows the address of the node, and the IDs that are registered
     * @throws IllegalArgumentException naming the invalid field
     */
    static LocalService parse(String json, String namespace, LocalServices local) {
        JsonObject body = JsonObject.parse(json);
        String name = body.text("Name");
        if (name == null) {
            throw new IllegalArgumentException("Field Name is missing in the service definition");
        }
        JsonObject connect = body.object("Connect");
        JsonObject proxy = body.object("Proxy");
        if ((connect != null && (!connect.isBlank() || connect.object("SidecarService") != null))
                || (proxy != null && !proxy.isBlank())) {
            throw new IllegalArgumentException("Connect and Proxy are not supported");
        }
        String unsupported = body.firstSet(UNSUPPORTED);
        if (unsupported != null) {
            throw new IllegalArgumentException(
                    "Services with " + unsupported + " are not supported; register an Address and a Port without it");
        }
        body.requireKnown(FIELDS, "a service definition");
        CheckDefinitionParser.requireDefaultPartition(body);
        String id = local.registeredId(body.text("ID", name));
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(id)) {
            throw new IllegalArgumentException("Invalid ID of the service; it must be valid Unicode");
        }
        if (Set.of("0.0.0.0", "::", "[::]").contains(body.text("Address", ""))) {
            throw new IllegalArgumentException("Invalid Address " + body.text("Address")
                    + "; give one that others can call, or none for that of the node");
        }
        Map<String, String> metadata = new LinkedHashMap<>(body.map("Meta"));
        if (metadata.containsKey(CatalogTables.CONSUL_FIELDS)) {
            throw new IllegalArgumentException(
                    "The key " + CatalogTables.CONSUL_FIELDS + " in Meta is reserved; use another one");
        }
        ExtraFields extra = ExtraFields.parse(body);
        JsonObject weights = body.object("Weights");
        boolean secure = "true".equalsIgnoreCase(metadata.get("secure"));
        ForeignService.Address address = new ForeignService.Address(
                body.text("Address", local.host()),
                ExtraFields.port(body),
                metadata.getOrDefault("scheme", secure ? "https" : "http"),
                metadata.getOrDefault("zone", extra.zone()),
                weights == null ? 1 : weights.number("Passing", 1),
                body.texts("Tags"),
                metadata);
        ForeignService service = new ForeignService(
                id, name, body.text("Namespace", namespace), address, false, checks(id, name, address.port(), body));
        return new LocalService(service, body.text("Address") == null, extra.write(address.weight()), "");
    }

    private static List<ServiceCheck> checks(String id, String name, int port, JsonObject body) {
        List<JsonObject> definitions = new ArrayList<>(body.objects("Checks"));
        JsonObject single = body.object("Check");
        if (single != null && !single.isBlank()) {
            definitions.add(0, single);
        }
        List<ServiceCheck> checks = new ArrayList<>();
        for (JsonObject definition : definitions) {
            String generated = "service:" + id + (definitions.size() == 1 ? "" : ":" + (checks.size() + 1));
            checks.add(CheckDefinitionParser.parse(generated, definition, name, port));
        }
        return checks;
    }
}
