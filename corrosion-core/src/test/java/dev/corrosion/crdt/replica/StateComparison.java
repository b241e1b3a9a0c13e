package dev.corrosion.crdt.replica;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Compares one site, step by step, with the recorded states of cr-sqlite.
 *
 * <p>If a vector leaves numbers open, the comparison maps the recorded versions and seqs of this site to the actual
 * ones when they first appear, and requires the same order; from then on, it requires exactly the mapped ones. Records
 * of other sites keep their numbers, which are always compared exactly.
 */
final class StateComparison {

    private record Position(long version, long seq) {
        static Position of(Change change) {
            return new Position(change.dbVersion(), change.seq());
        }
    }

    private record Pair(Change expected, Change actual) {}

    private final ActorId self;
    private final Leniency leniency;
    private final Map<Position, Set<Position>> positions = new HashMap<>();
    private final Map<Long, Long> versions = new HashMap<>();

    /** Cells in which a zero changed its sign, which is recorded here, but not by cr-sqlite (rule D2). */
    private final Set<String> signs = new HashSet<>();

    private SiteState before = new SiteState(0, Map.of(), Map.of(), Map.of());
    private long actualBefore;
    private final List<String> differences = new ArrayList<>();

    StateComparison(ActorId self, Leniency leniency) {
        this.self = self;
        this.leniency = leniency;
    }

    /** Converts a recorded change for delivery to this site, whose own changes get the numbers that it assigned. */
    Change deliverable(Change recorded) {
        if (!recorded.site().equals(self) || !versionsDiffer()) {
            return recorded;
        }
        Set<Position> ours = positions.get(Position.of(recorded));
        Position position = ours == null
                ? new Position(versions.getOrDefault(recorded.dbVersion(), recorded.dbVersion()), recorded.seq())
                : List.copyOf(ours).get(ours.size() - 1);
        return new Change(
                recorded.table(),
                recorded.pk(),
                recorded.cid(),
                recorded.val(),
                recorded.colVersion(),
                position.version(),
                recorded.site(),
                recorded.cl(),
                position.seq(),
                recorded.ts());
    }

    private boolean versionsDiffer() {
        return leniency.versionGaps() || !signs.isEmpty();
    }

    /** Compares the state after a step and describes the differences. */
    List<String> compare(SiteState expected, SiteState actual) {
        differences.clear();
        boolean signRecorded = actual.version() == actualBefore + 1 && noteSigns(expected, actual);
        compareTables(expected, actual);
        compareVersion(expected, actual, signRecorded);
        compareHeads(expected, actual);
        compareChanges(expected, actual);
        before = expected;
        actualBefore = actual.version();
        return List.copyOf(differences);
    }

    /**
     * Returns whether the step changed only the signs of zeros. cr-sqlite does not record that, so its copies stay
     * different; rule D2 requires a record.
     */
    private boolean noteSigns(SiteState expected, SiteState actual) {
        boolean found = false;
        for (Map.Entry<String, Change> entry : expected.changes().entrySet()) {
            Change old = before.changes().get(entry.getKey());
            Change mine = actual.changes().get(entry.getKey());
            if (old != null
                    && mine != null
                    && isZero(old.val())
                    && isZero(entry.getValue().val())
                    && !Objects.equals(old.val(), entry.getValue().val())
                    && Vectors.show(withValue(old, entry.getValue().val())).equals(Vectors.show(entry.getValue()))
                    && mine.dbVersion() == actual.version()
                    && mine.site().equals(self)) {
                signs.add(entry.getKey());
                found = true;
            }
        }
        return found;
    }

    private static boolean isZero(@Nullable Object value) {
        return value instanceof Double real && real == 0;
    }

    private static Change withValue(Change c, @Nullable Object value) {
        return new Change(
                c.table(), c.pk(), c.cid(), value, c.colVersion(), c.dbVersion(), c.site(), c.cl(), c.seq(), c.ts());
    }

    private void compareTables(SiteState expected, SiteState actual) {
        differ("tables", expected.tables().keySet(), actual.tables().keySet());
        expected.tables().forEach((table, rows) -> {
            List<String> here = actual.tables().getOrDefault(table, List.of());
            if (!rows.equals(here)) {
                List<String> missing = new ArrayList<>(rows);
                here.forEach(missing::remove);
                List<String> more = new ArrayList<>(here);
                rows.forEach(more::remove);
                differ("rows of " + table, missing, more);
            }
        });
    }

    private void compareVersion(SiteState expected, SiteState actual, boolean signRecorded) {
        boolean advanced = expected.version() > before.version();
        boolean recorded = advanced
                && expected.changes().values().stream()
                        .anyMatch(c -> c.site().equals(self) && c.dbVersion() == expected.version());
        if (recorded) {
            versions.put(expected.version(), actual.version());
        }
        if (!versionsDiffer()) {
            differ("db_version", expected.version(), actual.version());
            return;
        }
        long step = actual.version() - actualBefore;
        boolean mayUseVersion = (advanced && leniency.versionGaps()) || signRecorded;
        boolean right = recorded ? step == 1 : mayUseVersion ? step == 0 || step == 1 : step == 0;
        if (!right) {
            differ(
                    "db_version",
                    (recorded ? "1" : mayUseVersion ? "0 or 1" : "0") + " more than " + actualBefore,
                    actual.version());
        }
    }

    /**
     * Compares the heads. Skips that of this site if cr-sqlite may not have stored a version without changes (rule V5).
     */
    private void compareHeads(SiteState expected, SiteState actual) {
        Set<ActorId> actors = new TreeSet<>(expected.heads().keySet());
        actors.addAll(actual.heads().keySet());
        for (ActorId actor : actors) {
            if (!actor.equals(self) || !versionsDiffer()) {
                differ(
                        "db_versions of " + actor,
                        expected.heads().getOrDefault(actor, 0L),
                        actual.heads().getOrDefault(actor, 0L));
            }
        }
    }

    private void compareChanges(SiteState expected, SiteState actual) {
        Set<String> recordIds = new TreeSet<>(expected.changes().keySet());
        recordIds.addAll(actual.changes().keySet());
        List<Pair> made = new ArrayList<>();
        for (String recordId : recordIds) {
            Change wanted = expected.changes().get(recordId);
            Change here = actual.changes().get(recordId);
            if (wanted == null || here == null) {
                differ(
                        "change",
                        wanted == null ? "none" : Vectors.show(wanted),
                        here == null ? "none" : Vectors.show(here));
                continue;
            }
            if (!sameContent(wanted, here)) {
                differ("change", Vectors.show(wanted), Vectors.show(here));
            }
            if (!leniency.equalWrites() && !signs.contains(recordId)) {
                comparePosition(wanted, here, expected.version(), actual.version(), made);
            }
        }
        compareOrder(made);
    }

    private boolean sameContent(Change wanted, Change here) {
        boolean same = Vectors.show(wanted.val()).equals(Vectors.show(here.val())) && wanted.cl() == here.cl();
        if (signs.contains(Vectors.recordId(wanted))) {
            return same;
        }
        same &= wanted.colVersion() == here.colVersion();
        return leniency.equalWrites()
                ? same
                : same && wanted.site().equals(here.site()) && wanted.ts().equals(here.ts());
    }

    private void comparePosition(
            Change wanted, Change here, long expectedVersion, long actualVersion, List<Pair> made) {
        if (!wanted.site().equals(self)
                || !(leniency.seqOrderOnly() || leniency.rowsInAnyOrder() || versionsDiffer())) {
            if (!Position.of(wanted).equals(Position.of(here))) {
                differ("change", Vectors.show(wanted), Vectors.show(here));
            }
            return;
        }
        boolean isNew = expectedVersion > before.version() && wanted.dbVersion() == expectedVersion;
        if (isNew) {
            long version = versionsDiffer() ? actualVersion : wanted.dbVersion();
            boolean seqIsOpen = leniency.seqOrderOnly() || leniency.rowsInAnyOrder();
            if (here.dbVersion() != version || (!seqIsOpen && here.seq() != wanted.seq())) {
                differ("change", Vectors.show(wanted), Vectors.show(here));
            }
            made.add(new Pair(wanted, here));
            positions
                    .computeIfAbsent(Position.of(wanted), p -> new LinkedHashSet<>())
                    .add(Position.of(here));
        } else if (!positions.getOrDefault(Position.of(wanted), Set.of()).contains(Position.of(here))) {
            differ("change", Vectors.show(wanted), Vectors.show(here));
        }
    }

    /** Compares the order of changes in a transaction, or only within each row if the order of rows is open. */
    private void compareOrder(List<Pair> made) {
        Map<String, List<Pair>> groups = new LinkedHashMap<>();
        for (Pair pair : made) {
            String recordId = Vectors.recordId(pair.expected());
            String group = leniency.rowsInAnyOrder()
                    ? recordId.substring(0, recordId.lastIndexOf(pair.expected().cid()))
                    : "";
            groups.computeIfAbsent(group, name -> new ArrayList<>()).add(pair);
        }
        for (List<Pair> group : groups.values()) {
            group.sort(Comparator.comparingLong(pair -> pair.expected().seq()));
            for (int i = 1; i < group.size(); i++) {
                if (group.get(i - 1).actual().seq() >= group.get(i).actual().seq()) {
                    differ(
                            "order of seq",
                            Vectors.recordId(group.get(i - 1).expected()) + " before "
                                    + Vectors.recordId(group.get(i).expected()),
                            Vectors.show(group.get(i - 1).actual()) + " and "
                                    + Vectors.show(group.get(i).actual()));
                }
            }
        }
    }

    private void differ(String what, Object expected, Object actual) {
        if (!Objects.equals(expected, actual)) {
            differences.add(what + "\n    expected " + expected + "\n    but was  " + actual);
        }
    }
}
