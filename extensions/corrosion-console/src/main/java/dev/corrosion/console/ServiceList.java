package dev.corrosion.console;

import dev.corrosion.NodeStatus;
import dev.corrosion.http.ApiExtension.Call;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;

/** {@code services}: all services with the number of their instances by standing, those without a callable one first. */
final class ServiceList {

    private static final String QUERY = """
            SELECT namespace, service, count(*) AS instances,
                sum(callable AND standing = 'UP') AS up,
                sum(callable AND standing = 'SUSPECT') AS suspect,
                sum(callable AND standing = 'KEPT') AS kept,
                sum(NOT callable OR standing = 'OUT') AS out
            FROM service_instances GROUP BY namespace, service COLLATE NOCASE ORDER BY service, namespace LIMIT 20000""";

    /** Service in a namespace, with the number of its instances in each state. */
    record Service(String namespace, String name, long instances, long up, long suspect, long kept, long out) {}

    private final Supplier<List<Service>> recent;
    private final Supplier<NodeStatus> status;
    private final Database database;

    ServiceList(Database database, Supplier<NodeStatus> status) {
        this.status = status;
        this.database = database;
        this.recent = new Recent<>(Duration.ofSeconds(3), () -> database.query(QUERY, ServiceList::service));
    }

    private static Service service(ResultSet row) throws SQLException {
        return new Service(
                row.getString("namespace"),
                row.getString("service"),
                row.getLong("instances"),
                row.getLong("up"),
                row.getLong("suspect"),
                row.getLong("kept"),
                row.getLong("out"));
    }

    /** A node that only keeps the catalogue for others has its tables, but not its views. */
    boolean isAvailable() {
        return status.get().tables().contains("services")
                && !database.query("SELECT 1 FROM sqlite_schema WHERE name = 'service_instances'", row -> true)
                        .isEmpty();
    }

    /** Returns all services, or none if the application has no service discovery. */
    List<Service> all() {
        return isAvailable() ? recent.get() : List.of();
    }

    Fields answer(Call call) {
        List<Service> found = all().stream()
                .filter(service -> Page.matches(call, service.name(), service.namespace()))
                .sorted(Comparator.comparing((Service service) -> service.out() < service.instances()))
                .toList();
        return Page.of(found, call, ServiceList::view);
    }

    private static Fields view(Service service) {
        return new Fields()
                .with("namespace", service.namespace())
                .with("name", service.name())
                .with("instances", service.instances())
                .with("up", service.up())
                .with("suspect", service.suspect())
                .with("kept", service.kept())
                .with("spare", service.suspect() + service.kept())
                .with("out", service.out());
    }
}
