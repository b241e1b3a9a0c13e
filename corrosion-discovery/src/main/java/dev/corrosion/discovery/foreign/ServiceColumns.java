package dev.corrosion.discovery.foreign;

import dev.corrosion.discovery.catalog.CatalogTables;
import dev.corrosion.discovery.catalog.Maintenance;
import dev.corrosion.spring.StandardJsonParser;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.json.JsonWriter;

/**
 * The columns that describe an instance and its checks. The tables and the files of registrations both have this form.
 *
 * @param service row of the instance
 * @param checks rows of its checks
 */
record ServiceColumns(Map<String, Object> service, List<Map<String, Object>> checks) {

    private static final JsonWriter<Object> JSON = JsonWriter.standard();

    /** @param nodeMaintenance reason of the maintenance of the node, or null if there is none */
    static ServiceColumns of(LocalService local, @Nullable String nodeMaintenance) {
        ForeignService service = local.service();
        ForeignService.Address address = service.address();
        Maintenance maintenance = new Maintenance(service.maintenance() ? local.reason() : null, nodeMaintenance);
        Map<String, String> metadata = new TreeMap<>(address.metadata());
        if (!local.fields().isEmpty()) {
            metadata.put(CatalogTables.CONSUL_FIELDS, local.fields());
        }
        Map<String, Object> row = new TreeMap<>();
        row.put("namespace", service.namespace());
        row.put("service", service.name());
        row.put("service_group", "");
        row.put("version", "");
        row.put("host", address.host());
        row.put("port", address.port());
        row.put("secure", "https".equals(address.scheme()) ? 1 : 0);
        row.put("scheme", address.scheme());
        row.put("zone", address.zone());
        row.put("weight", address.weight());
        row.put("tags", JSON.writeToString(address.tags()));
        row.put("metadata", JSON.writeToString(metadata));
        row.put("status", maintenance.isOn() ? "OUT_OF_SERVICE" : "UP");
        row.put("status_detail", maintenance.detail());
        return new ServiceColumns(
                row, service.checks().stream().map(ServiceColumns::columns).toList());
    }

    private static Map<String, Object> columns(ServiceCheck check) {
        Map<String, Object> row = new TreeMap<>();
        row.put("check_id", check.id());
        row.put("kind", check.kind().word());
        row.put("status", check.initial().name());
        row.put("definition", CheckDefinitionJson.write(check));
        return row;
    }

    /** @throws RuntimeException if a value is missing or invalid */
    static LocalService read(String id, boolean followsNode, Values row, List<Values> checks) {
        Map<String, String> metadata = StandardJsonParser.parseTexts(row.text("metadata"));
        String fields = Objects.requireNonNullElse(metadata.remove(CatalogTables.CONSUL_FIELDS), "");
        ForeignService.Address address = new ForeignService.Address(
                row.text("host"),
                Integer.parseInt(row.text("port")),
                row.text("scheme"),
                row.text("zone"),
                Integer.parseInt(row.text("weight")),
                StandardJsonParser.INSTANCE.parseList(row.text("tags")).stream()
                        .map(String::valueOf)
                        .toList(),
                metadata);
        String reason = row.text("status").equals("OUT_OF_SERVICE")
                ? Maintenance.parse(row.text("status_detail")).service()
                : null;
        ForeignService service = new ForeignService(
                id,
                row.text("service"),
                row.text("namespace"),
                address,
                reason != null,
                checks.stream().map(ServiceColumns::check).toList());
        return new LocalService(service, followsNode, fields, Objects.requireNonNullElse(reason, ""));
    }

    private static ServiceCheck check(Values row) {
        return CheckDefinitionJson.read(
                row.text("check_id"),
                row.text("kind"),
                CheckStatus.valueOf(row.text("status")),
                row.text("definition"));
    }

    /** Returns about how many characters the instance takes in an answer of Consul's API, where each check repeats the tags. */
    long size() {
        return service.toString().length()
                + checks.toString().length()
                + (long) checks.size() * String.valueOf(service.get("tags")).length();
    }

    /** Values by name, of a row or a JSON object. */
    interface Values {

        @Nullable Object get(String name);

        default String text(String name) {
            return Objects.requireNonNull(get(name), name).toString();
        }
    }
}
