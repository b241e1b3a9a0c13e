package dev.corrosion.postgres.sql;

import dev.corrosion.postgres.type.JsonArray;
import dev.corrosion.postgres.type.PgType;
import dev.corrosion.sql.PlainSql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Tables and views that a database had when this object was created. */
public final class SchemaTables implements Tables {

    private static final String COLUMNS = """
            SELECT s.name, c.name, c.type, c."notnull", c.pk, s.type = 'view', c.hidden > 1, (
              SELECT json_group_array(b.name) FROM pragma_index_list(s.name) i, pragma_index_info(i.name) k, pragma_index_info(i.name) b
              WHERE k.name = c.name AND b.seqno <= k.seqno)
            FROM sqlite_schema s, pragma_table_xinfo(s.name) c
            WHERE s.type IN ('table', 'view') AND c.hidden <> 1 ORDER BY s.name, c.cid""";

    private static final Pattern SIZE = Pattern.compile("\\(\\s*(\\d{1,9})\\s*(?:,\\s*(\\d{1,4})\\s*)?\\)");

    /** What the schema says about a column beyond its type. Length and scale are -1 if it has none. */
    record Declaration(int length, int scale, boolean generated, List<String> index) {
        static final Declaration PLAIN = new Declaration(-1, -1, false, List.of());
    }

    private final Map<String, List<Column>> tables = new HashMap<>();
    private final Map<List<String>, Declaration> declarations = new HashMap<>();
    private final Set<String> views = new HashSet<>();

    private SchemaTables() {}

    /** Reads the present schema. */
    public static SchemaTables read(Connection connection) throws SQLException {
        SchemaTables schema = new SchemaTables();
        PlainSql.forEach(connection, COLUMNS, schema::add);
        return schema;
    }

    private void add(ResultSet row) throws SQLException {
        String table = row.getString(1).toLowerCase(Locale.ROOT);
        String declared = Objects.requireNonNullElse(row.getString(3), "");
        Column column = new Column(row.getString(2), PgType.ofDeclared(declared), row.getBoolean(4), row.getInt(5) > 0);
        tables.computeIfAbsent(table, name -> new ArrayList<>()).add(column);
        Matcher size = SIZE.matcher(declared);
        int length = size.find() ? Integer.parseInt(size.group(1)) : -1;
        int scale = length < 0 || size.group(2) == null ? -1 : Integer.parseInt(size.group(2));
        List<String> index = new ArrayList<>(column.key() || row.getBoolean(6) ? List.of(column.name()) : List.of());
        JsonArray.parse(row.getString(8)).forEach(name -> index.add(String.valueOf(name)));
        declarations.put(List.of(table, column.name()), new Declaration(length, scale, row.getBoolean(7), index));
        if (row.getBoolean(6)) {
            views.add(table);
        }
    }

    Declaration declaration(String table, String column) {
        return declarations.getOrDefault(List.of(table.toLowerCase(Locale.ROOT), column), Declaration.PLAIN);
    }

    boolean isView(String name) {
        return views.contains(name.toLowerCase(Locale.ROOT));
    }

    @Override
    public @Nullable List<Column> columns(String table) {
        return tables.get(table.toLowerCase(Locale.ROOT));
    }
}
