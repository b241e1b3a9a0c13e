package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.TableColumn;
import dev.corrosion.sql.TimeSql;
import dev.corrosion.sql.TimeType;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.sqlite.Function;

/**
 * Knows which columns of a file have instants, and which have local times. Outside UTC their texts do not sort together, so only a column
 * with one kind can be sorted by its index. A column is read when a statement first sorts it, and temporary triggers report all later
 * values. A kind that is no longer there counts until the file is closed. Thread-safe.
 */
public final class TimeKinds {

    static final int INSTANTS = 1;
    static final int LOCAL = 2;

    private static final String WRITTEN = "__corrosion_time_written";

    /** A call of Java costs more than the rest of a trigger, so one reports this many columns, with two bits for each. */
    private static final int COLUMNS_OF_CALL = 31;

    private record Scan(long schemaVersion, int kinds) {}

    private final Map<String, Integer> written = new ConcurrentHashMap<>();
    private final Map<String, Scan> scans = new ConcurrentHashMap<>();
    private final AtomicInteger revision = new AtomicInteger();

    /** Returns whether the two kinds sort differently in this process. */
    static boolean differ() {
        return !ZoneId.systemDefault().normalized().equals(ZoneOffset.UTC);
    }

    /** Returns a number that changes when a column gets another kind. */
    public int revision() {
        return revision.get();
    }

    public void install(Connection connection) throws SQLException {
        Function.create(
                connection,
                WRITTEN,
                new Function() {
                    @Override
                    protected void xFunc() throws SQLException {
                        long kinds = value_long(1);
                        for (String column : value_text(0).split("\n", -1)) {
                            int kind = (int) kinds & (INSTANTS | LOCAL);
                            if ((written.getOrDefault(column, 0) & kind) != kind) {
                                written.merge(column, kind, (one, other) -> one | other);
                                revision.incrementAndGet();
                            }
                            kinds >>= 2;
                        }
                    }
                },
                2,
                0);
    }

    /** Returns the triggers that the writer needs for a table, by their names. */
    public static Map<String, String> triggers(Connection connection, String table) throws SQLException {
        List<TableColumn> all = differ() ? TableColumn.read(connection, table) : List.of();
        List<TableColumn> columns = all.stream()
                .filter(column -> TimeType.of(column.type()) == TimeType.TIMESTAMP)
                .toList();
        String changed = columns.stream().anyMatch(TableColumn::generated)
                ? ""
                : columns.stream()
                        .map(column -> SqlNames.quote(column.name()))
                        .collect(Collectors.joining(", ", " OF ", ""));
        Map<String, String> triggers = new HashMap<>();
        for (String event : columns.isEmpty() ? List.<String>of() : List.of("INSERT", "UPDATE", "DELETE")) {
            String name = WRITTEN + "_" + SqlNames.lower(event) + "_" + table;
            StringJoiner reports = new StringJoiner(", ");
            for (int i = 0; i < columns.size(); i += COLUMNS_OF_CALL) {
                reports.add(report(event, table, columns.subList(i, Math.min(columns.size(), i + COLUMNS_OF_CALL))));
            }
            triggers.put(
                    name,
                    "CREATE TRIGGER " + SqlNames.quote(name) + " AFTER " + event
                            + (event.equals("UPDATE") ? changed : "") + " ON " + SqlNames.quote(table)
                            + " BEGIN SELECT " + reports + "; END");
        }
        return triggers;
    }

    /** An old value counts too, since its transaction may read the column without it, and then be rolled back. */
    private static String report(String event, String table, List<TableColumn> columns) {
        StringJoiner keys = new StringJoiner("\n");
        StringJoiner kinds = new StringJoiner(" | ");
        for (int i = 0; i < columns.size(); i++) {
            String column = SqlNames.quote(columns.get(i).name());
            String before = event.equals("INSERT") ? "0" : kind("OLD." + column);
            String after = event.equals("DELETE") ? "0" : kind("NEW." + column);
            keys.add(key(table, columns.get(i).name()));
            kinds.add("((" + before + " | " + after + ") << " + 2 * i + ")");
        }
        return WRITTEN + "(" + SqlNames.literal(keys.toString()) + ", " + kinds + ")";
    }

    /** Returns the kinds of a column. A snapshot, whose rows fire no triggers, changes the version of the schema. */
    int of(Connection connection, long schemaVersion, String table, String column) throws SQLException {
        String key = key(table, column);
        Scan scan = scans.get(key);
        if (scan == null || scan.schemaVersion != schemaVersion) {
            String has = "EXISTS (SELECT 1 FROM main." + SqlNames.quote(table) + " WHERE "
                    + kind(SqlNames.quote(column)) + " = ";
            scan = new Scan(schemaVersion, (int) PlainSql.number(
                    connection, "SELECT " + has + INSTANTS + ") + " + LOCAL + " * " + has + LOCAL + ")"));
            scans.put(key, scan);
        }
        return scan.kinds | written.getOrDefault(key, 0);
    }

    /** A text with a space may be of either kind, so it counts for none. */
    private static String kind(String value) {
        return "CASE WHEN substr(" + value + ", -1) = 'Z' THEN " + INSTANTS + " WHEN "
                + TimeSql.isLocalWithoutSpace(value) + " THEN " + LOCAL + " ELSE 0 END";
    }

    private static String key(String table, String column) {
        return SqlNames.lower(table + "." + column).replace('\n', ' ');
    }
}
