package dev.corrosion.node.antientropy;

import dev.corrosion.ActorId;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.node.runtime.MemberView;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.runtime.RateLimitedLog;
import dev.corrosion.protocol.TableDeclaration;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.schema.ClusterTables;
import dev.corrosion.schema.TableConflict;
import dev.corrosion.schema.TableOrigin;
import dev.corrosion.schema.TableSharing;
import dev.corrosion.sql.SqlNames;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Finds the tables that applications of the cluster declare differently, or share without saying so. Not thread-safe. */
final class TableWarnings {

    private static final QueuedLog log = new QueuedLog(TableWarnings.class);

    private static final int MAX_TABLES = 10;

    private final NodeContext context;
    private final MemberView members;
    private final RateLimitedLog warnings;

    /** Ids of the declarations in the present schema of each peer. */
    private final Map<ActorId, List<Long>> schemas = new TreeMap<>();

    private final Set<String> loggedSharing = new HashSet<>();
    private List<String> loggedConflicts = List.of();

    TableWarnings(NodeContext context, MemberView members) {
        this.context = context;
        this.members = members;
        this.warnings = new RateLimitedLog(log, RateLimitedLog.MAX_WARNINGS, context.loop()::now);
    }

    /** Returns whether no other peer has this schema. */
    boolean note(ActorId peer, List<Long> schema) {
        Optional<List<Long>> same =
                schemas.values().stream().filter(schema::equals).findFirst();
        schemas.put(peer, same.orElse(schema));
        return same.isEmpty();
    }

    boolean knows(ActorId peer) {
        return schemas.containsKey(peer);
    }

    /** Returns the ids of the declarations that the peer had. */
    List<Long> forget(ActorId peer) {
        return Objects.requireNonNullElse(schemas.remove(peer), List.of());
    }

    /** @param admitted the declarations without those of this node that may yet be refused */
    void log(ClusterTables admitted) {
        List<String> conflicts = conflicts(admitted);
        conflicts.stream()
                .filter(conflict -> !loggedConflicts.contains(conflict))
                .forEach(conflict -> warnings.warn("{}", conflict));
        loggedConflicts = conflicts;
        TableSharing.warnings(admitted).forEach((table, warning) -> {
            if (loggedSharing.size() < MAX_TABLES && loggedSharing.add(table)) {
                log.warn("{}", warning);
            }
        });
    }

    private record Declarer(TableDeclaration declaration, ActorId node) {}

    /** Returns a line for each table that applications with present members declare differently. */
    List<String> conflicts(ClusterTables known) {
        Map<Long, ActorId> nodes = new TreeMap<>();
        known.own().forEach(id -> nodes.put(id, context.self()));
        schemas.forEach((peer, schema) -> schema.forEach(id -> nodes.putIfAbsent(id, peer)));
        Map<String, List<Declarer>> byTable = new TreeMap<>();
        nodes.forEach((id, node) -> known.find(id).ifPresent(one -> byTable.computeIfAbsent(
                        SqlNames.lower(one.shape().name()), name -> new ArrayList<>())
                .add(new Declarer(one, node))));
        return byTable.values().stream()
                .flatMap(all -> conflict(all).stream())
                .limit(MAX_TABLES)
                .toList();
    }

    private Optional<String> conflict(List<Declarer> all) {
        all.sort(Comparator.comparing(one -> !one.node().equals(context.self())));
        for (Declarer a : all) {
            for (Declarer b : all) {
                if (TableConflict.exists(a.declaration(), b.declaration())) {
                    return Optional.of(TableConflict.describe(
                            name(a),
                            a.declaration().shape(),
                            name(b),
                            b.declaration().shape()));
                }
            }
        }
        return Optional.empty();
    }

    private String name(Declarer one) {
        String application = TableOrigin.application(one.declaration());
        if (!application.isEmpty()) {
            return "application " + application;
        }
        String name = one.node().equals(context.self())
                ? context.options().name()
                : members.find(one.node()).map(MemberRecord::name).orElse("");
        return "node " + name + " (" + one.node().shortId() + ")";
    }
}
