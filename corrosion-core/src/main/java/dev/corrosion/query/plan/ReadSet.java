package dev.corrosion.query.plan;

import dev.corrosion.query.plan.Program.Instruction;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Tables and columns that a query reads. The tables come from SQLite's own compiler: the program of the query opens
 * b-trees by their root page, and the schema assigns these to tables, which is correct for views, common table
 * expressions and every syntax. The columns are those whose names occur in the text, possibly too many, and those of
 * the opened indexes.
 *
 * @param columns columns by table, both in lower case
 * @param everything whether a virtual table is read, whose sources are unknown, so that any change may matter
 */
public record ReadSet(Map<String, Set<String>> columns, boolean everything) {

    /** Stands for the schema among changed tables. Every query depends on it. */
    public static final String SCHEMA = "sqlite_schema";

    public ReadSet {
        columns = Collections.unmodifiableMap(new TreeMap<>(columns));
    }

    /** Returns the lower-case names of the tables. */
    public Set<String> tables() {
        return columns.keySet();
    }

    /** Returns whether a write to these columns of a table may affect the result; null stands for all columns. */
    public boolean reads(String table, @Nullable Set<String> written) {
        Set<String> read = columns.get(table);
        return everything
                || table.equals(SCHEMA)
                || (read != null && (written == null || !Collections.disjoint(written, read)));
    }

    static ReadSet of(Connection connection, Program program, DatabaseSchema catalog, ReferencedNames names)
            throws SQLException {
        Map<String, Set<String>> tables = new TreeMap<>();
        boolean everything = !program.all("VOpen").isEmpty();
        for (Instruction step : program.all("OpenRead", "ReopenIdx")) {
            String owner = step.p3() == 0 ? catalog.ownerOf(step.p2()) : null;
            if (owner == null) {
                everything = true; // belongs to another schema, such as temp
            } else {
                List<Column> declared =
                        catalog.table(connection, owner).map(Table::columns).orElse(List.of());
                // the index determines the order in which rows are read, which some queries show
                List<String> read = names.among(declared, catalog.indexed(step.p2()));
                tables.computeIfAbsent(owner, name -> new TreeSet<>()).addAll(read);
            }
        }
        return new ReadSet(tables, everything);
    }
}
