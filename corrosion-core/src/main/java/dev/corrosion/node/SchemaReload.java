package dev.corrosion.node;

import dev.corrosion.CorrosionOptions.SchemaSource;
import dev.corrosion.SchemaPlan;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.schema.Admission;
import dev.corrosion.schema.ProposedSchema;
import dev.corrosion.schema.SchemaMigration;
import dev.corrosion.schema.UnadmittedTables;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;

/** Migrates a running node to another schema, and tells the parts that depend on it. */
final class SchemaReload {

    /** A migration may copy whole tables. */
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private final NodeParts parts;
    private final NodeContext context;

    SchemaReload(NodeParts parts) {
        this.parts = parts;
        this.context = parts.context();
    }

    /** May wait for the answers of members. Completes after the commit. Then {@link #finish} must be called. */
    CompletableFuture<SchemaPlan> submit(List<SchemaSource> schema, boolean allowDestructive) {
        ProposedSchema proposed = new ProposedSchema(
                schema, context.options().application(), context.clock().instant());
        Admission admission = parts.antiEntropy().tables().requireAdmission(proposed, allowDestructive);
        AtomicReference<SchemaPlan> plan = new AtomicReference<>();
        return parts.replication()
                .writer()
                .writeAlone(
                        connection -> {
                            plan.set(SchemaMigration.reload(
                                    connection, context.replica().schema(), proposed, allowDestructive));
                            UnadmittedTables.markFurther(connection, admission.news());
                        },
                        () -> committed(schema, admission),
                        TIMEOUT)
                .thenApply(written -> Objects.requireNonNull(plan.get()));
    }

    private void committed(List<SchemaSource> schema, Admission admission) {
        parts.antiEntropy().tables().reloaded(admission);
        context.schema().set(List.copyOf(schema));
        parts.subscriptions()
                .schemaChanged(context.replica().tables().stream()
                        .map(ReplicatedTable::name)
                        .collect(Collectors.toSet()));
    }

    SchemaPlan finish(SchemaPlan plan) {
        parts.antiEntropy().tables().migrated();
        followTableOptions();
        return plan;
    }

    void followTableOptions() {
        parts.clocks().schemaChanged();
        parts.expiry().schemaChanged();
    }
}
