package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.ForeignKey.Action;
import dev.corrosion.crdt.replica.ForeignKeyRule.Event;
import dev.corrosion.internal.ReservedTables;
import dev.corrosion.sql.Nesting;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the actions of foreign keys that may run in one statement with a trigger of the user. These run for each row, so that the trigger
 * sees what it would see in SQLite. The others keep the faster batches.
 */
final class ObservedActions {

    private ObservedActions() {}

    /** Returns the statements that follow the deletion of a row, by the name of its table. They replace the triggers of those rules. */
    static Map<String, String> of(Connection connection, List<ForeignKeyRule> rules, ForeignKeys keys)
            throws SQLException {
        List<ForeignKeyRule> actions =
                rules.stream().filter(ForeignKeyRule::writes).toList();
        Set<String> observed = actions.isEmpty() ? Set.of() : observedTables(connection, actions);
        Map<String, String> statements = new HashMap<>();
        // Each is put in front: SQLite begins with the last key, and the checks come before an action can fail.
        Stream.of(
                        actions.stream(),
                        actions.stream()
                                .filter(action -> !ReservedTables.contains(action.parent()))
                                .map(ForeignKeyRule::check),
                        rules.stream().filter(rule -> rule.event() == Event.PARENT_DELETE && !rule.writes()))
                .flatMap(some -> some)
                .filter(rule -> observed.contains(SqlNames.lower(rule.parent())))
                .forEachOrdered(rule -> statements.merge(
                        rule.parent(), rule.forEachRow(keys.number(rule)), (others, added) -> added + others));
        return statements;
    }

    /** Returns the tables that actions connect with one whose rows are deleted by a trigger, or fire one when an action changes them. */
    private static Set<String> observedTables(Connection connection, List<ForeignKeyRule> actions) throws SQLException {
        Set<String> observed = new HashSet<>();
        PlainSql.forEach(
                connection,
                "SELECT tbl_name, sql FROM sqlite_schema WHERE type = 'trigger' AND name NOT GLOB ?",
                row -> observe(row.getString(1), SqlTokenizer.tokenizeStored(row.getString(2)), actions, observed),
                InternalTables.PREFIX + "*");
        int known;
        do {
            known = observed.size();
            for (ForeignKeyRule action : actions) {
                List<String> ends = List.of(
                        SqlNames.lower(action.parent()),
                        SqlNames.lower(action.key().child()));
                if (ends.stream().anyMatch(observed::contains)) {
                    observed.addAll(ends);
                }
            }
        } while (observed.size() > known);
        return observed;
    }

    private static void observe(
            String table, List<SqlToken> trigger, List<ForeignKeyRule> actions, Set<String> observed) {
        int event = Nesting.find(
                trigger, 0, i -> Stream.of("INSERT", "UPDATE", "DELETE").anyMatch(trigger.get(i)::is));
        boolean isSetToNull = actions.stream()
                .map(ForeignKeyRule::key)
                .anyMatch(key -> key.onDelete() == Action.SET_NULL && SqlNames.same(key.child(), table));
        if (trigger.get(event).is("DELETE") || (trigger.get(event).is("UPDATE") && isSetToNull)) {
            observed.add(SqlNames.lower(table));
        }
        for (int i = event + 1; i < trigger.size(); i++) {
            if (trigger.get(i).is("DELETE")) {
                observed.add(SqlNames.lower(trigger.get(i + 2).name()));
            }
        }
    }
}
