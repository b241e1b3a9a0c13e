package dev.corrosion.node.replication;

import dev.corrosion.Statement;
import dev.corrosion.crdt.Change;
import dev.corrosion.memory.HeapFullException;
import dev.corrosion.protocol.broadcast.VersionPart;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.syntax.From;
import dev.corrosion.sql.syntax.ParsedSql;
import dev.corrosion.sql.syntax.UnknownSyntaxException;
import dev.corrosion.sql.syntax.Write;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Recognizes changes of the tables that are declared with priority, which must not wait behind others. Thread-safe. */
public final class PriorityTables {

    private static final Set<String> REGISTRATIONS = Set.of("machines", "services", "checks");

    private volatile Set<String> names = Set.of();

    /** Replaces the names of the tables, in lower case. */
    public void set(Set<String> tables) {
        names = Set.copyOf(tables);
    }

    /** Returns whether all statements write to them. Not for access control. */
    public boolean areWrittenBy(List<Statement> statements) {
        return areWrittenBy(statements, names::contains);
    }

    /** Returns whether all statements write registrations of discovery. Its traffic rules are data of the operator instead. */
    boolean areRegistrations(List<Statement> statements) {
        return areWrittenBy(statements, table -> names.contains(table) && REGISTRATIONS.contains(table));
    }

    private boolean areWrittenBy(List<Statement> statements, Predicate<String> tables) {
        if (names.isEmpty()) {
            return false;
        }
        for (Statement statement : statements) {
            // Most statements name none of the tables, and a long one would be parsed at each call.
            String text = SqlNames.lower(statement.sql());
            if (names.stream().noneMatch(text::contains) || !writes(statement, tables)) {
                return false;
            }
        }
        return true;
    }

    private static boolean writes(Statement statement, Predicate<String> tables) {
        try {
            return ParsedSql.of(statement.sql()).tree() instanceof Write write
                    && write.target().rows() instanceof From.Table table
                    && tables.test(SqlNames.lower(table.name()));
        } catch (UnknownSyntaxException | HeapFullException e) {
            return false; // the write itself reports it
        }
    }

    public boolean contains(String table) {
        return names.contains(SqlNames.lower(table));
    }

    boolean haveAllChangesOf(VersionPart part) {
        return part.changes().stream().allMatch(change -> names.contains(SqlNames.lower(change.table())));
    }

    boolean areChangedBy(VersionPart part) {
        for (Change change : part.changes()) {
            if (names.contains(SqlNames.lower(change.table()))) {
                return true;
            }
        }
        return false;
    }
}
