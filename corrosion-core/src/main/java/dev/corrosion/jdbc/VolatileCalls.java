package dev.corrosion.jdbc;

import dev.corrosion.internal.BoundedMap;
import dev.corrosion.sql.CachedSql;
import dev.corrosion.sql.Nesting;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import dev.corrosion.sql.TimeFunctions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;

/**
 * Finds the functions by which a statement may read the clock or draw random values: in its text, and in the views, defaults
 * and triggers that it reaches. It may find too many. For the owner of the writer connection.
 */
final class VolatileCalls {

    private static final int MAX_CACHED = 256;
    private static final int MAX_CACHED_LENGTH = 16_384;
    private static final Set<String> WRITES = Set.of("insert", "replace", "update", "delete");
    private static final Set<String> COUNTERS = Set.of("changes", "total_changes", "last_insert_rowid");

    /** SQLite selects a function by its name and its number of arguments. */
    record Signature(String name, int arguments) {

        boolean isRandom() {
            return name.startsWith("random");
        }
    }

    /**
     * The calls of a statement.
     *
     * @param always those that are volatile with any parameters
     * @param withNow those that are volatile if a parameter means the present
     * @param readsCounters whether its own text asks what the connection has done before, which a rollback does not undo
     */
    record Calls(Set<Signature> always, Set<Signature> withNow, boolean readsCounters) {}

    private record Text(Calls calls, Set<String> names) {}

    private record Definition(boolean isView, Text text) {}

    /** Views, tables and the triggers of both, by the name of the view or table. */
    private final Map<String, List<Definition>> schema = new HashMap<>();

    private final Map<String, Calls> recent = BoundedMap.lru(MAX_CACHED);
    private long schemaVersion = -1;

    void readSchema(Connection connection) throws SQLException {
        long version = PlainSql.number(connection, "PRAGMA schema_version");
        if (version == schemaVersion) {
            return;
        }
        schema.clear();
        recent.clear();
        PlainSql.forEach(
                connection,
                "SELECT tbl_name, type = 'view', sql FROM sqlite_schema WHERE type <> 'index'",
                row -> schema.computeIfAbsent(SqlNames.lower(row.getString(1)), name -> new ArrayList<>())
                        .add(new Definition(row.getBoolean(2), parse(SqlTokenizer.tokenizeStored(row.getString(3))))));
        schema.values().forEach(all -> all.forEach(one -> one.text().names().retainAll(schema.keySet())));
        schemaVersion = version;
    }

    Calls of(String sql) {
        return sql.length() > MAX_CACHED_LENGTH ? find(sql) : recent.computeIfAbsent(sql, this::find);
    }

    private Calls find(String sql) {
        Text statement = parse(CachedSql.of(sql).storedTokens());
        boolean writes = !Collections.disjoint(statement.names(), WRITES);
        Queue<String> left = new ArrayDeque<>(statement.names());
        while (!left.isEmpty()) {
            for (Definition reached : schema.getOrDefault(left.remove(), List.of())) {
                if (writes || reached.isView()) {
                    statement.calls().always().addAll(reached.text().calls().always());
                    statement.calls().withNow().addAll(reached.text().calls().withNow());
                    reached.text().names().stream()
                            .filter(statement.names()::add)
                            .forEach(left::add);
                }
            }
        }
        return statement.calls();
    }

    private static Text parse(List<SqlToken> tokens) {
        Set<Signature> always = new HashSet<>();
        Set<Signature> withNow = new HashSet<>();
        boolean readsCounters = false;
        Set<String> names = new HashSet<>();
        for (int i = 0; i < tokens.size(); i++) {
            SqlToken token = tokens.get(i);
            if (!token.isName()) {
                continue;
            }
            String name = SqlNames.lower(token.name());
            names.add(name);
            boolean called = i + 1 < tokens.size() && tokens.get(i + 1).is("(");
            readsCounters |= called && COUNTERS.contains(name);
            if (TimeFunctions.KEYWORDS.containsKey(name) || (called && name.equals("random"))) {
                always.add(new Signature(name, 0));
                if (!name.equals("random")) {
                    always.add(new Signature("datetime", 1)); // the rewriter reads the fraction too
                }
            } else if (called && name.equals("randomblob")) {
                always.add(new Signature(name, 1));
            } else if (called && !TimeFunctions.timeArguments(name).isEmpty()) {
                boolean isEmpty = SqlToken.isAt(tokens, i + 2, "*")
                        || (SqlToken.isAt(tokens, i + 2, "ALL") && SqlToken.isAt(tokens, i + 3, ")"));
                List<List<SqlToken>> arguments = isEmpty ? List.of() : Nesting.items(tokens, i + 1);
                (readsClock(name, arguments) ? always : withNow).add(new Signature(name, arguments.size()));
                if (name.equals("datetime") && readsClock(name, arguments)) {
                    always.add(new Signature(name, arguments.size() + 1)); // likewise
                }
            }
        }
        withNow.addAll(always);
        return new Text(new Calls(always, withNow, readsCounters), names);
    }

    private static boolean readsClock(String function, List<List<SqlToken>> arguments) {
        return TimeFunctions.timeArguments(function).stream()
                .anyMatch(index -> index >= arguments.size()
                        || arguments.get(index).stream()
                                .anyMatch(token ->
                                        TimeFunctions.isNow(token.name().replace("'", ""))));
    }
}
