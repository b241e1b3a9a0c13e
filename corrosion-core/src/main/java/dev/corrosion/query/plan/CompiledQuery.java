package dev.corrosion.query.plan;

import dev.corrosion.Statement;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.TimeFunctions;
import dev.corrosion.store.sqlite.Statements;
import dev.corrosion.store.sqlite.UserSql;
import dev.corrosion.store.sqlite.rewrite.ResultDecimals;
import dev.corrosion.store.sqlite.rewrite.Rewrite.Rewritten;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What SQLite's compiler says about a query, without its syntax tree.
 *
 * @param columns names of the result columns
 * @param keyColumns result columns with the complete primary key of every table read; otherwise empty
 */
public record CompiledQuery(
        String sql,
        List<String> columns,
        ReadSet readSet,
        List<Integer> keyColumns,
        boolean readsDates,
        ResultDecimals decimals) {

    public static CompiledQuery of(Connection connection, DatabaseSchema schema, Statement query) throws SQLException {
        // EXPLAIN uses the schema that the connection has read last. Only reading a table makes SQLite look for a newer
        // one.
        PlainSql.number(connection, "SELECT 1 FROM sqlite_schema LIMIT 1");
        Program program = SqlCheck.compile(connection, query.sql());
        ReferencedNames names = ReferencedNames.of(query.sql(), schema);
        Determinism.require(program, names.texts());
        String sql = Statements.requireQuery(query).sql();
        ReadSet readSet = ReadSet.of(connection, program, schema, names);
        List<String> columns = new ArrayList<>();
        Map<String, Integer> origins = new HashMap<>();
        Rewritten rewritten = UserSql.ofSubscribed(connection, sql, List.of());
        try (PreparedStatement prepared = PlainSql.prepare(connection, rewritten.sql())) {
            ResultSetMetaData metaData = prepared.getMetaData();
            for (int i = 1; i <= metaData.getColumnCount(); i++) {
                columns.add(metaData.getColumnLabel(i));
                String table = metaData.getTableName(i);
                if (table != null && !table.isEmpty()) {
                    origins.putIfAbsent(SqlNames.lower(table + "." + metaData.getColumnLabel(i)), i - 1);
                }
            }
        }
        List<Integer> keyColumns = keyColumns(connection, schema, readSet, origins);
        return new CompiledQuery(
                sql, List.copyOf(columns), readSet, keyColumns, Determinism.readsDates(program), rewritten.decimals());
    }

    /** Refuses a text that is not one query that SQLite accepts. */
    public static void check(Connection connection, String sql) {
        SqlCheck.compile(connection, sql);
    }

    /** Returns the result columns that contain the keys of all tables read; empty if one is missing. */
    private static List<Integer> keyColumns(
            Connection connection, DatabaseSchema schema, ReadSet readSet, Map<String, Integer> origins)
            throws SQLException {
        List<Integer> found = new ArrayList<>();
        for (String table : readSet.tables()) {
            for (Column key : schema.table(connection, table).map(Table::key).orElse(List.of())) {
                Integer column = origins.get(SqlNames.lower(table + "." + key.name()));
                if (column == null) {
                    return List.of();
                }
                found.add(column);
            }
        }
        return List.copyOf(found);
    }

    /** Returns whether one of these parameters is the text {@code now}, which a function of the query may take for the current time. */
    public boolean readsClock(List<@Nullable Object> parameters) {
        return readsDates && parameters.stream().anyMatch(TimeFunctions::isNow);
    }
}
