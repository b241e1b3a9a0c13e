package dev.corrosion.simulation.invariants;

import dev.corrosion.Row;
import dev.corrosion.simulation.simulator.Counters;
import dev.corrosion.simulation.simulator.Counters.Kind;
import dev.corrosion.simulation.simulator.Counters.Write;
import dev.corrosion.simulation.simulator.NodeRun;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A cell of the {@link Counters} when the nodes agree, with all writes that it has had. */
record FinalCell(Counters.Cell name, long cl, long value, List<Write> writes) {

    static List<FinalCell> all(NodeRun process, Counters counters) {
        List<FinalCell> cells = new ArrayList<>();
        for (Row change : process.node()
                .query("SELECT * FROM corrosion_changes WHERE \"table\" IN ('counted', 'latest') AND cid <> '-1'")) {
            String column = String.valueOf(change.get("cid"));
            Counters.Cell name = new Counters.Cell(String.valueOf(change.get("table")), Counters.id(change), column);
            cells.add(new FinalCell(
                    name, change.getLong("cl"), Counters.number(column, change.get("val")), counters.writes(name)));
        }
        return cells;
    }

    /** Returns the insert or assignment on which a value of this cell builds; null in a counter that an upsert has created. */
    @Nullable Write origin(long number) {
        long token = Counters.token(number);
        return token == 0
                ? null
                : writes.stream()
                        .filter(write -> write.kind() != Kind.INCREMENT && Counters.token(write.value()) == token)
                        .findFirst()
                        .orElseThrow(() -> violation("builds on a value that nobody wrote"));
    }

    /** Returns the value without its increments. */
    long base() {
        Write origin = origin(value);
        return origin == null ? 0 : origin.value();
    }

    /** Returns the writes to the present life of the row that must not be lost. */
    List<Write> owed() {
        return writes.stream()
                .filter(write -> write.isOwed() && write.cl() == cl)
                .toList();
    }

    AssertionError violation(String what) {
        return new AssertionError(String.format("%s = %x in life %d %s. Its writes:", name, value, cl, what)
                + writes.stream()
                        .map(write -> String.format(
                                "%n%s +%x = %x, life %d, column version %d, at %d, %s%s",
                                write.kind(),
                                write.amount(),
                                write.value(),
                                write.cl(),
                                write.colVersion(),
                                write.millis(),
                                write.by(),
                                write.isOwed() ? "" : ", may be lost"))
                        .collect(Collectors.joining()));
    }
}
