package dev.corrosion.spring.actuate;

import dev.corrosion.ActorId;
import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.NodeStatus;
import dev.corrosion.Operations;
import dev.corrosion.delivery.FinishedJob;
import dev.corrosion.internal.MemberQuery;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.QueryReport;
import dev.corrosion.spring.backup.BackupReport;
import dev.corrosion.spring.backup.BackupSchedule;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.annotation.RegisterReflectionForBinding;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;

/**
 * Actuator endpoint {@code corrosion}: state of the node, its members and its data, as a whole or by section. Write
 * operations require {@code management.endpoint.corrosion.access=unrestricted}.
 */
@Endpoint(id = "corrosion", defaultAccess = Access.READ_ONLY)
@RegisterReflectionForBinding({
    CorrosionReport.class,
    TableView.class,
    QueryReport.class,
    BackupReport.class,
    Operations.Started.class
})
public final class CorrosionEndpoint {

    private static final String TABLES = "tables";

    private final Corrosion corrosion;
    private final @Nullable BackupSchedule backups;

    /** @param backups null if there are none */
    public CorrosionEndpoint(Corrosion corrosion, @Nullable BackupSchedule backups) {
        this.corrosion = corrosion;
        this.backups = backups;
    }

    /** Returns the current state of the node. */
    @ReadOperation
    public CorrosionReport report() {
        NodeStatus status = corrosion.status();
        List<FinishedJob> jobs;
        try {
            jobs = FinishedJob.list(corrosion, status);
        } catch (CorrosionException e) {
            // The rest is needed most when the node has a fault. The section alone shows the error.
            jobs = List.of();
        }
        return CorrosionReport.of(status, jobs);
    }

    /**
     * Returns one section of the report, or null (404) if there is no such section. Counting the rows of tables may
     * take some seconds.
     */
    @ReadOperation
    public @Nullable Object part(@Selector String part) {
        if (part.equals(TABLES)) {
            return corrosion.operations().tables().stream().map(TableView::of).toList();
        }
        if (part.equals("backups")) {
            return backups == null ? null : backups.report();
        }
        if (part.equals("jobs")) {
            NodeStatus status = corrosion.status();
            return CorrosionReport.of(status, FinishedJob.list(corrosion, status))
                    .jobs();
        }
        if (part.equals("queries")) {
            return NodeInternals.of(corrosion).subscribedQueries();
        }
        if (part.equals("unwritable")) {
            Set<ActorId> unwritable = MemberQuery.unwritable(corrosion);
            return withoutJobs().members().stream()
                    .filter(member -> unwritable.contains(ActorId.parse(member.id())))
                    .toList();
        }
        return withoutJobs().part(part);
    }

    /** Needs no query, which would wait for a stalled disk or for busy readers. */
    private CorrosionReport withoutJobs() {
        return CorrosionReport.of(corrosion.status(), List.of());
    }

    /** Returns the state of one table with its digest, or null (404) if there is no such table. */
    @ReadOperation
    public @Nullable TableView table(@Selector String part, @Selector String name) {
        return part.equals(TABLES)
                ? corrosion.operations().table(name).map(TableView::of).orElse(null)
                : null;
    }

    /**
     * Starts an operation; see {@link Operations}.
     *
     * @param operation rejoin, snapshot, verify, collect or backup
     * @param member actor ID of the member to use, for snapshot and verify
     */
    @WriteOperation
    public Operations.Started run(@Selector String operation, @Nullable String member) {
        Operations operations = corrosion.operations();
        Optional<ActorId> wanted = Optional.ofNullable(member).map(CorrosionEndpoint::actor);
        return switch (operation) {
            case "rejoin" -> operations.rejoin();
            case "snapshot" -> operations.snapshot(wanted);
            case "verify" -> operations.verify(wanted);
            case "collect" -> operations.collect();
            case "backup" -> backup();
            default ->
                throw new InvalidEndpointRequestException(
                        "Unknown operation '" + operation + "'; must be one of "
                                + List.of("rejoin", "snapshot", "verify", "collect", "backup"),
                        "unknown operation");
        };
    }

    private Operations.Started backup() {
        if (backups == null) {
            return new Operations.Started(false, "there is no directory for backups: set corrosion.backup.directory");
        }
        return backups.begin()
                ? new Operations.Started(true, "a backup is being written; see /actuator/corrosion/backups")
                : new Operations.Started(false, "another backup is being written");
    }

    private static ActorId actor(String member) {
        try {
            return ActorId.parse(member);
        } catch (IllegalArgumentException e) {
            throw new InvalidEndpointRequestException(
                    "'" + member + "' is not an actor ID; /actuator/corrosion/members lists those of the members",
                    "not an actor ID",
                    e);
        }
    }
}
