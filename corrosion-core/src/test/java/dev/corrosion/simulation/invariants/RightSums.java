package dev.corrosion.simulation.invariants;

import dev.corrosion.ActorId;
import dev.corrosion.Row;
import dev.corrosion.crdt.PackedKey;
import dev.corrosion.crdt.Share;
import dev.corrosion.simulation.simulator.Counters;
import dev.corrosion.simulation.simulator.Counters.Kind;
import dev.corrosion.simulation.simulator.Counters.Write;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.World;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * E9: a cell ends as the assignment or insert that wins, plus each increment that built on it, exactly once. Only the shares of that
 * assignment are left, and one for each actor.
 */
public final class RightSums implements Validation {

    private record StoredShare(Counters.Cell cell, long cl, Share share) {

        long base() {
            return Counters.number(cell.column(), share.base().value());
        }

        long bits() {
            return Counters.number(cell.column(), share.total().sum());
        }

        /** Returns the name without the number of the run. */
        String owner() {
            return share.name()
                    .substring(
                            0,
                            Share.prefix(cell.column(), new ActorId(new UUID(0, 0)))
                                    .length());
        }
    }

    private final Counters counters;

    /** The shares that the disks had when the faults ended. Their increments are owed, even if the disk of their writer is lost. */
    private final List<StoredShare> surviving = new ArrayList<>();

    /** Creates the check when the faults have ended, and all nodes run. */
    public RightSums(Counters counters, World world) {
        this.counters = counters;
        world.running().forEach(process -> surviving.addAll(shares(process)));
    }

    @Override
    public void check(World world) {
        NodeRun first = world.running().get(0);
        List<StoredShare> left = shares(first);
        Map<Counters.Cell, FinalCell> cells = new HashMap<>();
        for (FinalCell cell : FinalCell.all(first, counters)) {
            cells.put(cell.name(), cell);
            checkWinner(cell);
            checkSum(cell, left);
        }
        world.running().forEach(process -> checkShares(process, cells));
    }

    private static void checkWinner(FinalCell cell) {
        long rank = rank(cell.origin(cell.value()), cell.value() != cell.base());
        for (Write write : cell.owed()) {
            if (rank(cell.origin(write.value()), write.kind() == Kind.INCREMENT) > rank) {
                throw cell.violation("has won over " + write.by());
            }
        }
    }

    /** An increment ranks just above its assignment, and above all inserts that have no time as their column version. */
    private static long rank(@Nullable Write origin, boolean isIncremented) {
        long colVersion = origin == null ? 1 : origin.colVersion();
        return isIncremented ? 2 * Math.max(colVersion, 2) + 1 : 2 * colVersion;
    }

    private void checkSum(FinalCell cell, List<StoredShare> left) {
        long token = Counters.token(cell.value());
        long possible = 0;
        long flushed = 0;
        for (Write write : cell.writes()) {
            // The counters that upserts create in different lives of a row have the same token.
            boolean isOfLife = token != 0 || write.cl() == cell.cl();
            if (Counters.token(write.value()) == token && (isOfLife || write.isFresh())) {
                possible |= write.amount();
                flushed |= isOfLife && write.isOwed() ? write.amount() : 0;
            }
        }
        long added = cell.value() - cell.base();
        if ((added & ~possible) != 0) {
            throw cell.violation(String.format("has too many increments: %x", added & ~possible));
        }
        long missing = (flushed | bits(cell, surviving)) & ~added;
        // An increment whose share is lost with a disk may survive in the cell, where it takes the place of a
        // concurrent one.
        long masking = added & ~flushed & ~bits(cell, left);
        if (Long.bitCount(missing) > Long.bitCount(masking)) {
            throw cell.violation(String.format("lacks increments: %x", missing));
        }
    }

    private static long bits(FinalCell cell, List<StoredShare> shares) {
        return shares.stream()
                .filter(share -> share.cell().equals(cell.name()) && counts(share, cell))
                .mapToLong(StoredShare::bits)
                .reduce(0, (one, other) -> one | other);
    }

    private static boolean counts(StoredShare share, FinalCell cell) {
        return share.cl() == cell.cl() && share.base() == cell.base();
    }

    private static void checkShares(NodeRun process, Map<Counters.Cell, FinalCell> cells) {
        Set<List<Object>> owners = new HashSet<>();
        for (StoredShare share : shares(process)) {
            FinalCell cell = cells.get(share.cell());
            if (cell == null) {
                throw new AssertionError(process.machine() + " keeps a share of a deleted row: " + share);
            }
            if (!counts(share, cell)) {
                throw cell.violation("has a share of a replaced value on " + process.machine() + ": " + share);
            }
            // A disk that is set back may go on under its actor ID, and then does not know its last share.
            boolean isSetBack = cell.writes().stream()
                    .anyMatch(write -> write.by().mayBeLost
                            && share.owner().equals(Share.prefix(cell.name().column(), write.by().actor)));
            if (!owners.add(List.of(share.cell(), share.owner())) && !isSetBack) {
                throw cell.violation("has a second share of an actor on " + process.machine() + ": " + share);
            }
        }
    }

    private static List<StoredShare> shares(NodeRun process) {
        List<StoredShare> shares = new ArrayList<>();
        for (Row row : process.node().query("SELECT * FROM __corrosion_parked WHERE " + Share.isShareSql("cid"))) {
            String name = String.valueOf(row.get("cid"));
            String column = Share.columnOf(name);
            Object id = PackedKey.unpack((byte[]) Objects.requireNonNull(row.get("pk")))
                    .get(0);
            shares.add(new StoredShare(
                    new Counters.Cell(String.valueOf(row.get("tbl")), Long.parseLong(String.valueOf(id)), column),
                    row.getLong("cl"),
                    Objects.requireNonNull(Share.parse(column, name, row.get("val")))));
        }
        return shares;
    }
}
