package dev.corrosion.simulation.scenarios;

import dev.corrosion.simulation.simulator.World;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;

/** First violation of each check in a run. The run continues, so that one fault does not hide the others. */
final class FleetFindings {

    /** Checks of the fleets and of the operator, whose runs docs/internals/simulation.md describes. */
    enum Check {
        /**
         * In a fleet, after each commit and each event of a subscription: no row has a default in place of a value
         * that its insert wrote.
         */
        WHOLE_ROWS,
        /**
         * In a fleet, after each commit and each event of a subscription: a reader that sees a value also sees the
         * rest of its transaction and the earlier ones of its writer, or what overwrote them.
         */
        WRITER_ORDER,
        /**
         * In a fleet, after each commit: the first node that gives up order has held versions back for 15 s
         * without a break.
         */
        ORDER_KEPT,
        /**
         * In a fleet, at each release and rollback: the node starts.
         *
         * <p>With the operator, in a rollout: a node becomes ready, or names the table whose rows it hides.
         */
        STARTS,
        /** In a fleet, at each write: the write counts as later than what its node has written before. */
        WRITE_WINS,
        /**
         * In a fleet, after each start: a synced node has what all others had when it started. In the end, all
         * nodes are synced.
         */
        SYNCED,
        /**
         * In a fleet, after the faults: all nodes hold the same versions and have no problem, without help from an
         * operator.
         *
         * <p>With the operator, when all nodes run and the network is open: all nodes become ready and have the
         * same rows. The operator may restart a node that asks for it, but destroys nothing.
         */
        AGREEMENT,
        /**
         * In a fleet, at the end: each cell has the winning value.
         *
         * <p>With the operator, when they agree: each owed write is readable, or its row has a later write, or was
         * deleted or has expired.
         *
         * <p>With the operator, when a node stops without a warning: another volume owes each of its writes, so
         * that its own may be destroyed.
         */
        NOTHING_LOST,
        /**
         * In a fleet, at the end: no deleted row exists.
         *
         * <p>With the operator, when they agree: no row exists whose deletion is owed. A move that fires triggers
         * violates this.
         */
        STAYS_DELETED,
        /** In a fleet, at the end: each node has the rows of the tables that it does not declare. */
        READABLE,
        /** In a fleet, at the end: different schemas have caused no warning. */
        NO_WARNINGS,
        /** In a fleet, at the end: no node uses more than 1.2 times the pages of another, plus 30. */
        SPACE,
        /** In a fleet, at the end: no tombstone stays. */
        COLLECTED,
        /**
         * In a fleet, when an application joins with another table of the same name: both sides name the other,
         * and all nodes are synced.
         */
        CONFLICT_REPORTED,
        /**
         * In a fleet with options of tables, at the end: no cell has a value that counts as earlier than another
         * write to it, by the writers' clocks and by what each had seen. In a table without an option, only updates have a time.
         */
        LATEST_WINS,
        /**
         * In a fleet with options of tables, at the end: rows whose time has not come exist, although clocks are
         * wrong by up to an hour.
         *
         * <p>With the operator, when a node deletes a lease: the lease has ended by the true time.
         */
        NOT_EXPIRED_EARLY,
        /**
         * In a fleet with options of tables, at the end: if the clocks are right and no disk was lost, expired
         * rows are gone.
         *
         * <p>With the operator, after replacements, and at the end: an expired row is gone within 70 s.
         */
        EXPIRED,
        /** With the operator, when a node deletes a lease: no volume owes a renewal that has not ended. */
        RENEWAL_KEPT,
        /**
         * With the operator, when a scheduled backup displaces older ones: its node has all owed writes that are
         * older than 12 s.
         */
        BACKUPS_KEPT,
        /**
         * With the operator, when they agree after damage: a node has warned if a write that only damaged volumes
         * owed is lost.
         */
        LOSS_REPORTED,
        /** With the operator, every few seconds: Verification has found nothing, so no repair hides a fault. */
        NO_DIVERGENCE,
        /** With the operator, in a rollout: a node that is ready shows all rows that the node before it showed. */
        READY_WITH_ALL_ROWS,
        /** With the operator, when they agree: each row has a value that an application has written. */
        NOTHING_INVENTED,
        /**
         * With the operator, at the end: within 15 s, a node sends at most 1.5 times as many messages as before
         * the first step.
         */
        TRAFFIC_CALM
    }

    private final World world;
    private final Map<Check, String> found = new EnumMap<>(Check.class);

    FleetFindings(World world) {
        this.world = world;
    }

    void add(Check check, String what) {
        if (found.putIfAbsent(check, "at " + world.time.now() / 1_000_000 + " ms " + what) == null) {
            world.log.note("violated: " + check);
        }
    }

    Map<Check, String> all() {
        return Collections.unmodifiableMap(found);
    }
}
