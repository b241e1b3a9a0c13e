package dev.corrosion.spring.actuate;

import dev.corrosion.Internal;
import dev.corrosion.Operations;
import dev.corrosion.spring.backup.BackupReport;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.annotation.RegisterReflectionForBinding;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;

/** Actuator endpoint {@code corrosiondb}: what the endpoint {@code corrosion} offers, for the named database in the path. */
@Endpoint(id = "corrosiondb", defaultAccess = Access.READ_ONLY)
@RegisterReflectionForBinding({CorrosionReport.class, TableView.class, BackupReport.class, Operations.Started.class})
@Internal
public final class DatabasesEndpoint {

    private final Map<String, CorrosionEndpoint> databases;

    public DatabasesEndpoint(Map<String, CorrosionEndpoint> databases) {
        this.databases = new TreeMap<>(databases);
    }

    private CorrosionEndpoint of(String database) {
        CorrosionEndpoint endpoint = databases.get(database);
        if (endpoint == null) {
            throw new InvalidEndpointRequestException(
                    "This node holds only the named databases " + names(), "unknown database");
        }
        return endpoint;
    }

    @ReadOperation
    public List<String> names() {
        return List.copyOf(databases.keySet());
    }

    @ReadOperation
    public CorrosionReport report(@Selector String database) {
        return of(database).report();
    }

    @ReadOperation
    public @Nullable Object part(@Selector String database, @Selector String part) {
        return of(database).part(part);
    }

    @ReadOperation
    public @Nullable TableView table(@Selector String database, @Selector String part, @Selector String name) {
        return of(database).table(part, name);
    }

    @WriteOperation
    public Operations.Started run(@Selector String database, @Selector String operation, @Nullable String member) {
        return of(database).run(operation, member);
    }
}
