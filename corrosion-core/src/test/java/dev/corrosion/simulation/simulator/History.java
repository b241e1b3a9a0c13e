package dev.corrosion.simulation.simulator;

import dev.corrosion.ActorId;
import dev.corrosion.Row;
import dev.corrosion.WriteResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Committed writes of the applications, against which the nodes are checked. */
public final class History {

    /** Committed transaction. */
    public static final class Written {
        public final ActorId actor;
        public final long version;
        final Machine machine;

        /** Run of the node that wrote it. */
        public final NodeRun process;

        /** All its changes, as the view {@code corrosion_changes} showed them right after the commit. */
        public final List<Row> changes;

        /** Whether its caller has been told of its success. */
        public boolean returned;

        /** Whether it has reached the disk of its node. */
        public boolean durable;

        /** Whether it may be lost, since the disk that contained it was lost. */
        public boolean mayBeLost;

        Written(ActorId actor, long version, NodeRun process, List<Row> changes) {
            this.actor = actor;
            this.version = version;
            this.process = process;
            this.machine = process.machine();
            this.changes = changes;
        }

        @Override
        public String toString() {
            return "version " + version + " of " + actor.shortId() + " (" + machine + ")";
        }
    }

    private final World world;

    /** Table that is too large to be read at each write. It is not checked with the others. */
    public String excludedTable = "";

    private final Map<ActorId, TreeMap<Long, Written>> byActor = new TreeMap<>();
    private int refused;

    History(World world) {
        this.world = world;
    }

    /** Records a commit, and returns it unless it has changed nothing. */
    Optional<Written> committed(NodeRun process, WriteResult result) {
        if (result.version() == 0) {
            return Optional.empty();
        }
        List<Row> changes = process.node()
                .query("SELECT * FROM corrosion_changes WHERE db_version = " + result.version() + " AND site_id = '"
                        + result.actorId().toString().replace("-", "") + "' AND \"table\" <> '" + excludedTable + "'");
        Written written = new Written(result.actorId(), result.version(), process, changes);
        byActor.computeIfAbsent(result.actorId(), actor -> new TreeMap<>()).put(result.version(), written);
        process.database().whenDurable(() -> written.durable = true);
        world.log.note(written.toString());
        return Optional.of(written);
    }

    void returned(WriteResult result) {
        Written written =
                byActor.getOrDefault(result.actorId(), new TreeMap<>()).get(result.version());
        if (written != null) {
            written.returned = true;
        }
    }

    void refused(Throwable failure) {
        refused++;
        world.log.note("refused: " + failure.getMessage());
    }

    int refused() {
        return refused;
    }

    public List<Written> all() {
        List<Written> all = new ArrayList<>();
        byActor.values().forEach(versions -> all.addAll(versions.values()));
        return all;
    }

    /** Returns whether every acknowledged write has reached a disk, or is lost with its node. */
    public boolean isSettled() {
        return all().stream().allMatch(written -> written.durable || written.process.isDead());
    }

    /**
     * Records that the disk of a machine was replaced by an older copy or an empty one, so that its writes may be lost.
     */
    public void diskLost(Machine machine) {
        all().stream().filter(written -> written.machine == machine).forEach(written -> written.mayBeLost = true);
    }
}
