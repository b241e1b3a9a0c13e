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
 * Finds the actions of foreign keys that a trigger of the user may notice. These run for each row, so that the trigger
 * sees what it would see in SQLite. The others keep the faster batches.
 */
final class ObservedActions {

    /** Finds the views, the virtual tables and the tables with triggers of the user, through which a trigger may reach others. */
    private static final String INDIRECT =
            "SELECT lower(tbl_name) FROM sqlite_schema WHERE rootpage = 0 AND name NOT GLOB ?";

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
        String own = InternalTables.PREFIX + "*";
        Set<String> revealing = new HashSet<>(PlainSql.texts(connection, INDIRECT, own));
        revealing.add("raise");
        for (ForeignKeyRule action : actions) {
            revealing.addAll(ends(action));
        }
        Set<String> observed = new HashSet<>();
        PlainSql.forEach(
                connection,
                "SELECT tbl_name, sql FROM sqlite_schema WHERE type = 'trigger' AND name NOT GLOB ?",
                row -> {
                    List<SqlToken> trigger = SqlTokenizer.tokenizeStored(row.getString(2));
                    if (mayNotice(row.getString(1), trigger, actions, revealing)) {
                        observe(row.getString(1), trigger, actions, observed);
                    }
                },
                own);
        int known;
        do {
            known = observed.size();
            for (ForeignKeyRule action : actions) {
                if (ends(action).stream().anyMatch(observed::contains)) {
                    observed.addAll(ends(action));
                }
            }
        } while (observed.size() > known);
        return observed;
    }

    private static List<String> ends(ForeignKeyRule action) {
        return List.of(
                SqlNames.lower(action.parent()), SqlNames.lower(action.key().child()));
    }

    /**
     * Returns false for a trigger that no action fires, and that neither reads nor ends one, such as a log of deleted parents.
     *
     * @param revealing words with which it could
     */
    private static boolean mayNotice(
            String table, List<SqlToken> trigger, List<ForeignKeyRule> actions, Set<String> revealing) {
        // The name of its own table follows ON.
        long mentions = trigger.stream()
                .map(token -> token.text().startsWith("'") ? SqlNames.textOf(token.text()) : token.name())
                .filter(word -> revealing.contains(SqlNames.lower(word)))
                .count();
        return mentions > 1
                || actions.stream()
                        .anyMatch(action -> SqlNames.same(action.key().child(), table));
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
