package dev.corrosion.crdt;

import dev.corrosion.internal.Texts;
import java.util.List;

/**
 * The rows that a table hides because they do not fit it (rule M16).
 *
 * @param rows their number
 * @param reasons the constraints that the first of them violate
 * @param keys the keys of the first of them
 * @param tolerated whether that is expected: this application does not declare the table, or another declares it differently
 */
public record HiddenTable(String name, long rows, List<String> reasons, List<String> keys, boolean tolerated) {

    public HiddenTable {
        reasons = List.copyOf(reasons);
        keys = List.copyOf(keys);
    }

    /** Returns cause and remedy in one line. */
    public String describe() {
        return Texts.oneLine("the table " + name + " hides " + rows + (rows == 1 ? " row that does" : " rows that do")
                + " not fit its declaration on this node (" + String.join("; ", reasons) + "), such as "
                + String.join(", ", keys)
                + ". Hidden rows are stored and passed on, but queries do not see them. Declare the table so"
                + " that they fit, with a wider constraint or a DEFAULT for a new NOT NULL column, or correct or"
                + " delete them on a node that shows them. A row that only shows the default of a column has no"
                + " value there: set another value first, since writing the same one changes nothing"
                + (tolerated ? "" : ". Until then no node that starts with this declaration becomes ready"));
    }
}
