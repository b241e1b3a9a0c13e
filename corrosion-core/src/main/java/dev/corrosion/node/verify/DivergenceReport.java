package dev.corrosion.node.verify;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.RowKey;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.store.sqlite.SqlErrors;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Recent divergences for the status: the latest of each table and peer, for a day, or, if it could not be repaired,
 * until the rows are equal again. Each is logged once. Thread-safe.
 */
final class DivergenceReport {

    private static final QueuedLog log = new QueuedLog(DivergenceReport.class);

    /** How long a divergence is shown. */
    static final Duration SHOWN = Duration.ofDays(1);

    /** Divergences within this time of each other are counted together and logged once. */
    private static final Duration SERIES = Duration.ofSeconds(10);

    /** Maximum number kept; in a large cluster many peers find the same wrong copy. */
    private static final int MAX_KEPT = 100;

    /** Number of keys shown. */
    private static final int MAX_KEYS = 5;

    private record Where(String table, ActorId peer) {}

    private record Divergence(Instant at, long rows, long repaired, List<RowKey> keys) {

        boolean isSameAs(Divergence other) {
            return rows == other.rows && repaired == other.repaired && keys.equals(other.keys);
        }

        Divergence plus(Divergence more) {
            return new Divergence(more.at, rows + more.rows, repaired + more.repaired, more.keys);
        }
    }

    private final Clock clock;
    private final Map<Where, Divergence> found = new ConcurrentHashMap<>();

    DivergenceReport(Clock clock) {
        this.clock = clock;
    }

    /**
     * Adds diverged rows.
     *
     * @param rows their number
     * @param keys some of them
     */
    void add(String table, ActorId peer, long rows, long repaired, List<RowKey> keys) {
        Where where = new Where(table, peer);
        Divergence now = new Divergence(
                clock.instant(), rows, repaired, keys.stream().limit(MAX_KEYS).toList());
        forgetOld(now.at());
        Divergence before = found.get(where);
        boolean again = before != null && repaired < rows && now.isSameAs(before);
        boolean goesOn = before != null && before.at().plus(SERIES).isAfter(now.at());
        if (found.size() < MAX_KEPT || before != null) {
            found.put(where, before == null || again ? now : before.plus(now));
        }
        if (again || goesOn) {
            log.debug("{}", describe(where, now));
        } else {
            log.error("{}", describe(where, now));
        }
    }

    /** Records that the table does not differ from the peer's. */
    void settled(String table, ActorId peer) {
        found.computeIfPresent(
                new Where(table, peer), (where, known) -> known.repaired() < known.rows() ? null : known);
    }

    /** Returns a description of each divergence. */
    List<String> describe() {
        forgetOld(clock.instant());
        return found.entrySet().stream()
                .map(entry -> describe(entry.getKey(), entry.getValue()))
                .sorted()
                .toList();
    }

    private void forgetOld(Instant now) {
        found.values().removeIf(known -> known.at().isBefore(now.minus(SHOWN)));
    }

    private static String describe(Where where, Divergence what) {
        String keys = what.keys().stream().map(RowKey::describe).collect(Collectors.joining("; "));
        String found = "rows of table " + where.table() + " differed from those of " + where.peer()
                + " although both nodes had seen the same versions: " + what.rows() + ", last at " + what.at()
                + " (keys "
                + keys + (what.rows() > what.keys().size() ? "; ..." : "") + "). ";
        String outcome = what.repaired() == what.rows()
                ? "They were repaired: both nodes now have the larger value of each cell. Check whether that is the right one."
                : (what.rows() - what.repaired())
                        + " could not be repaired, because no record says which value is right: write the right values on the"
                        + " node that has them, or stop the node with the wrong copy and " + SqlErrors.START_ANEW + ".";
        return found + outcome + " The cause is a change to a file without its node, a disk error, or a bug";
    }
}
