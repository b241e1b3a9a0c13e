package dev.corrosion.node.replication;

import dev.corrosion.Statement;
import dev.corrosion.crdt.Change;
import dev.corrosion.protocol.broadcast.VersionPart;
import dev.corrosion.sql.SqlNames;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognizes changes of the tables that are declared with priority, which must not wait behind others. Thread-safe. */
public final class PriorityTables {

    private static final Pattern WRITE =
            Pattern.compile("(?i)\\s*+(?:INSERT\\s++INTO|UPDATE|DELETE\\s++FROM)\\s++(\\w++)\\b");

    private static final Set<String> REGISTRATIONS = Set.of("machines", "services", "checks");

    private volatile Set<String> names = Set.of();

    /** Replaces the names of the tables, in lower case. */
    public void set(Set<String> tables) {
        names = Set.copyOf(tables);
    }

    /** Returns whether all statements write to them, in the plainest forms. Not for access control. */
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
            Matcher write = WRITE.matcher(statement.sql());
            if (!write.lookingAt() || !tables.test(SqlNames.lower(write.group(1)))) {
                return false;
            }
        }
        return true;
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
