package dev.corrosion.simulation.invariants;

import dev.corrosion.simulation.simulator.Counters;
import dev.corrosion.simulation.simulator.Counters.Kind;
import dev.corrosion.simulation.simulator.Counters.Write;
import dev.corrosion.simulation.simulator.World;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** E10: of concurrent inserts of a key, the later one wins in all columns, but never over an update. */
public record WholeInserts(Counters counters) implements Validation {

    @Override
    public void check(World world) {
        Map<List<Object>, FinalCell> inserted = new HashMap<>();
        for (FinalCell cell : FinalCell.all(world.running().get(0), counters)) {
            Write insert = cell.origin(cell.value());
            if (insert == null
                    || insert.kind() != Kind.INSERT
                    || insert.value() != cell.value()
                    || isTimedUpsert(cell, insert)) {
                continue;
            }
            checkWinner(cell, insert);
            FinalCell other = inserted.putIfAbsent(
                    List.of(cell.name().table(), cell.name().id()), cell);
            if (other != null
                    && Counters.token(other.value()) != Counters.token(cell.value())
                    && !isTie(insert, other)
                    && !mayLackAnUpdate(cell)
                    && !mayLackAnUpdate(other)) {
                throw cell.violation(
                        "is of another insert than column " + other.name().column());
            }
        }
    }

    private static void checkWinner(FinalCell cell, Write insert) {
        if (insert.cl() != cell.cl() || insert.colVersion() > 1) {
            return; // a raised row is recorded anew (G2), and where the latest write wins, E9 compares the times
        }
        for (Write write : cell.owed()) {
            if (write.kind() != Kind.INSERT || write.millis() > insert.millis()) {
                throw cell.violation("is of an insert that should have lost to " + write.by());
            }
        }
    }

    /** Where the latest write wins, the counter that an upsert creates still starts from a base without a time, which loses to any insert. */
    private boolean isTimedUpsert(FinalCell cell, Write insert) {
        return insert.colVersion() > 1
                && counters
                        .writes(new Counters.Cell(
                                cell.name().table(), cell.name().id(), "n"))
                        .stream()
                        .anyMatch(write -> write.kind() == Kind.INCREMENT && write.by() == insert.by());
    }

    /** Where the latest write wins, the values decide between two writes of the same microsecond. */
    private static boolean isTie(Write insert, FinalCell other) {
        return insert.colVersion() > 1
                && insert.colVersion()
                        == Objects.requireNonNull(other.origin(other.value())).colVersion();
    }

    /** An insert is passed on without the cells that were overwritten (R3), even if that update is then lost with a disk. */
    private static boolean mayLackAnUpdate(FinalCell cell) {
        return cell.writes().stream().anyMatch(write -> write.kind() != Kind.INSERT && write.by().mayBeLost);
    }
}
