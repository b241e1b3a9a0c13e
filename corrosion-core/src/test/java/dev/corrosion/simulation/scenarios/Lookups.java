package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.NodeStatus;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.PeerRowsReader;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.sync.LookupMessage;
import dev.corrosion.simulation.simulator.Crowd;
import dev.corrosion.simulation.simulator.Delivery;
import dev.corrosion.simulation.simulator.Invariant;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;

/**
 * A catalogue of which each row has one author, and the lookups of each node. Checks that the rows of a source are neither stored nor
 * cause a write (I8), that lookups never go back (I9), and that they show the changes of their own node (I10).
 */
final class Lookups implements Invariant {

    static final String SCHEMA = """
            -- corrosion:priority instance
            CREATE TABLE instance (id INTEGER PRIMARY KEY NOT NULL, revision INTEGER, details TEXT);
            CREATE TABLE note (id INTEGER PRIMARY KEY NOT NULL, text TEXT);
            """;

    private static final Statement ALL = Statement.of("SELECT id, revision FROM instance");
    private static final long DELETED = Long.MAX_VALUE;

    /** Time after the commit of a change within which the lookups of its node show it. */
    private static final Duration OWN_DELAY = Duration.ofMillis(300);

    private record OwnChange(NodeRun author, long id, long revision, long committedAt) {}

    /** The messages of followers and sources, their size, and the answers with all rows. */
    long messages;

    long bytes;
    long copies;

    /** Whether the lookups also follow the own copy, which takes long with many nodes and rows. */
    boolean followsOwnCopy = true;

    private final World world;
    private final Map<NodeRun, View> views = new LinkedHashMap<>();
    private final Map<Long, NodeRun> authors = new HashMap<>();
    private final Set<Long> deleted = new HashSet<>();
    private final Map<List<Long>, WriteResult> writes = new HashMap<>();
    private final List<OwnChange> unchecked = new ArrayList<>();
    private long revisions;

    Lookups(World world) {
        this.world = world;
        world.machines.forEach(machine -> machine.schema = SCHEMA);
        world.watch(this);
    }

    @Override
    public void started(NodeRun process) {
        View view = new View(process);
        views.put(process, view);
        view.returnToOwnCopy();
        NodeInternals.of(process.node().corrosion()).followPeers(view).subscribe();
    }

    @Override
    public void sent(Delivery delivery) {
        boolean isExchange = delivery.kind() == Delivery.Kind.QUESTION || delivery.kind() == Delivery.Kind.ANSWER;
        if (isExchange
                && delivery.payload().length > 0
                && Wire.decode(delivery.payload()) instanceof LookupMessage message) {
            messages++;
            bytes += delivery.payload().length;
            copies += message instanceof LookupMessage.End end && end.complete() ? 1 : 0;
        }
    }

    @Override
    public void committed(NodeRun process) {
        if (followsOwnCopy && process.equals(process.machine().running()) && followsPeer(process.machine())) {
            requireOnlyReplicatedRows(process.machine());
        }
    }

    /** Inserts or updates a row, without waiting. */
    @SuppressWarnings("FutureReturnValueIgnored") // a write may fail
    void put(Machine author, long id) {
        long revision = ++revisions;
        NodeRun process = author.process();
        authors.put(id, process);
        String sql = "INSERT INTO instance (id, revision) VALUES (?1, ?2) ON CONFLICT DO UPDATE SET revision = ?2";
        process.node().write(List.of(Statement.of(sql, id, revision))).thenAccept(result -> {
            writes.put(List.of(id, revision), result);
            unchecked.add(new OwnChange(process, id, revision, world.time.now()));
        });
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a write may fail
    void delete(Machine author, long id) {
        deleted.add(id);
        NodeRun process = author.process();
        process.node()
                .write(List.of(Statement.of("DELETE FROM instance WHERE id = ?", id)))
                .thenRun(() -> unchecked.add(new OwnChange(process, id, DELETED, world.time.now())));
    }

    /** Checks I10 for the changes that are old enough. I9 then keeps them. */
    void requireOwnChanges() {
        unchecked.removeIf(change -> {
            long since = Math.max(change.committedAt(), change.author().machine().pausedUntil);
            boolean due = world.time.now() - since >= OWN_DELAY.toNanos();
            if (due && !change.author().isDead()) {
                assertThat(Objects.requireNonNull(views.get(change.author())).revision(change.id()))
                        .as(
                                "I10: row %d at its author %s",
                                change.id(), change.author().machine())
                        .isGreaterThanOrEqualTo(change.revision());
            }
            return due;
        });
    }

    Map<Long, Long> shown(Machine machine) {
        return view(machine).shown;
    }

    boolean followsPeer(Machine machine) {
        return view(machine).versions != null;
    }

    /** Permits lookups to undo the changes of a row that no member has any more. */
    void excuse(long id) {
        authors.remove(id);
    }

    static Map<Long, Long> stored(Machine machine) {
        return byId(machine.process().node().query(ALL));
    }

    /** Checks I8: each stored row has arrived by replication, in the transaction of its author. */
    void requireOnlyReplicatedRows(Machine machine) {
        Map<ActorId, NodeStatus.Versions> ledger =
                machine.process().node().status().versions();
        stored(machine).forEach((id, revision) -> {
            WriteResult write = writes.get(List.of(id, revision));
            if (write != null && !write.actorId().equals(Crowd.id(machine))) {
                assertThat(ledger)
                        .as("I8: row %d of %s", id, machine)
                        .hasEntrySatisfying(write.actorId(), held -> assertThat(contains(held, write.version()))
                                .as("I8: its version is applied")
                                .isTrue());
            }
        });
        assertThat(
                        Crowd.count(
                                machine,
                                "(SELECT 1 FROM corrosion_changes WHERE \"table\" = 'instance' GROUP BY pk HAVING count(DISTINCT site_id) > 1)"))
                .as("I8: rows with a second author")
                .isZero();
    }

    private static boolean contains(NodeStatus.Versions held, long version) {
        return version <= held.head()
                && held.gaps().stream().noneMatch(gap -> gap.first() <= version && version <= gap.last());
    }

    private View view(Machine machine) {
        return Objects.requireNonNull(views.get(machine.process()));
    }

    private static Map<Long, Long> byId(List<Row> rows) {
        Map<Long, Long> revisions = new TreeMap<>();
        rows.forEach(row -> revisions.put(row.getLong("id"), row.getLong("revision")));
        return revisions;
    }

    private final class View implements PeerRowsReader {

        private final NodeRun process;
        private final Map<Long, Long> highest = new TreeMap<>();
        private Map<Long, Long> shown = Map.of();
        private Disposable ownCopy = Disposables.disposed();
        private @Nullable Map<ActorId, Long> versions;

        View(NodeRun process) {
            this.process = process;
        }

        @Override
        public List<String> tables() {
            return List.of("instance");
        }

        @Override
        public boolean leaveOwnCopyIf(BooleanSupplier condition) {
            boolean holds = condition.getAsBoolean();
            if (holds) {
                ownCopy.dispose();
            }
            return holds;
        }

        @Override
        public void show(Rows rows) {
            versions = rows.versions();
            Map<Long, Long> all = byId(rows.query(ALL));
            List<List<@Nullable Object>> changed = rows.changed("instance");
            if (changed != null) {
                Map<Long, Long> patched = new TreeMap<>(shown);
                changed.forEach(key -> patched.compute((Long) key.get(0), (id, before) -> all.get(id)));
                assertThat(patched).as("the changed keys are complete").isEqualTo(all);
            }
            display(all);
        }

        @Override
        public void returnToOwnCopy() {
            versions = null;
            if (followsOwnCopy) {
                ownCopy = process.node().live(ALL).subscribe(rows -> display(byId(rows)));
            }
        }

        @Override
        public @Nullable Map<ActorId, Long> shownVersions() {
            return versions;
        }

        private void display(Map<Long, Long> rows) {
            shown = rows;
            rows.forEach(highest::putIfAbsent);
            highest.replaceAll((id, before) -> {
                long now = revision(id);
                if (now < before && !mayGoBack(authors.get(id))) {
                    world.violated(new AssertionError("I9: row " + id + " goes from " + before + " back to " + now
                            + " at " + process.machine() + (versions == null ? ", in its own copy" : ", at a source")));
                }
                return now;
            });
        }

        /** A node remembers its changes only since its start. */
        private boolean mayGoBack(@Nullable NodeRun author) {
            return author == null || (author.isDead() && author.machine().equals(process.machine()));
        }

        long revision(long id) {
            return shown.getOrDefault(id, deleted.contains(id) ? DELETED : 0);
        }
    }
}
