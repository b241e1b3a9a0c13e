package dev.corrosion.internal.access;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Statement;
import dev.corrosion.internal.BoundedMap;
import dev.corrosion.internal.access.RefusedException.Reason;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import dev.corrosion.sql.WireNames;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether a client that is restricted to some tables may run a query. The tables that the query reads are taken from the
 * bytecode that SQLite compiles it to: its instructions open b-trees by root page, and the schema maps root pages to tables. This
 * also covers views and subqueries. Anything but an ordinary table is refused, such as the schema table and virtual tables.
 */
public final class ReadAccess {

    /** Opcodes that open a b-tree: its root page is operand P2, its database operand P3, where 0 is the main database. */
    private static final Set<String> OPENING = Set.of("openread", "reopenidx", "openwrite");

    /** Opcode that opens a virtual table, which may read any other table. */
    private static final String OPENING_VIRTUAL = "vopen";

    private static final Set<String> QUERIES = Set.of("SELECT", "VALUES", "WITH");

    /** Query by which the command line asks for the columns of one table. Each token with access to the table may run it. */
    public static final String COLUMNS =
            "SELECT name, type, \"notnull\", pk, hidden FROM pragma_table_xinfo(?) ORDER BY cid";

    /** Query by which the command line asks for the packed keys of the rows that one table hides. */
    public static final String HIDDEN_KEYS = "SELECT pk FROM __corrosion_hidden WHERE tbl = ? COLLATE NOCASE";

    /** Query by which the diagnosis of a client asks whether the database has a part of the catalogue. */
    private static final Pattern EXISTS = Pattern.compile("SELECT 1 FROM sqlite_schema WHERE name = '\\w+'");

    private static final int MAX_SCHEMA_ROWS = 4096;

    private final Corrosion corrosion;
    private final DataSource database;

    /** Where a root page was last found in the schema table, which has no index. Each use checks it. */
    private final Map<Integer, Long> schemaRows = Collections.synchronizedMap(BoundedMap.lru(MAX_SCHEMA_ROWS));

    public ReadAccess(Corrosion corrosion, DataSource database) {
        this.corrosion = corrosion;
        this.database = database;
    }

    /**
     * Requires read access to all tables that a query uses. Blocks.
     *
     * @throws RefusedException if the client does not have it
     */
    public void require(Caller caller, Statement query) {
        caller.require(Scope.READ);
        if (!caller.isLimited()
                || (caller.isOtherUser() && EXISTS.matcher(query.sql()).matches())) {
            return;
        }
        requireQuery(caller, query);
        try (Connection connection = database.getConnection()) {
            connection.setReadOnly(true);
            // Read first: that makes SQLite notice a changed schema, which EXPLAIN does not.
            PlainSql.number(connection, "SELECT 1 FROM sqlite_schema LIMIT 1");
            for (int page : pages(connection, caller, query)) {
                String owner = owner(connection, page);
                if (owner == null) {
                    throw noTable(caller); // root page of the schema table, which does not contain itself
                }
                caller.requireTable(owner);
            }
        } catch (SQLException e) {
            throw QueryFailures.of(e, corrosion, query);
        }
    }

    /**
     * Like {@link #require}, but a client may also ask for the columns and wire names of a table that it may read or write, and
     * the hidden keys of one that it may read.
     */
    public void requireRowsOrColumns(Caller caller, Statement query) {
        boolean hiddenKeys = query.sql().equals(HIDDEN_KEYS);
        if (hiddenKeys) {
            caller.require(Scope.READ);
        }
        if ((hiddenKeys || COLUMNS.equals(query.sql()) || WireNames.OF_TABLE.equals(query.sql()))
                && !caller.scopes().isEmpty()
                && query.named().isEmpty()
                && query.parameters().size() == 1
                && query.parameters().get(0) instanceof String table) {
            caller.requireTable(table);
        } else {
            require(caller, query);
        }
    }

    /** Refuses other statements, such as PRAGMA, which can read data without an instruction that opens a b-tree. */
    private static void requireQuery(Caller caller, Statement query) {
        try {
            List<SqlToken> tokens = SqlTokenizer.tokenize(query.sql());
            if (!tokens.isEmpty() && QUERIES.contains(tokens.get(0).text().toUpperCase(Locale.ROOT))) {
                return;
            }
        } catch (CorrosionException e) {
            throw new RefusedException(Reason.INVALID, String.valueOf(e.getMessage()), e);
        }
        throw caller.refusal(" is restricted to some tables, so its queries must be SELECT, VALUES or WITH ... SELECT");
    }

    private static Set<Integer> pages(Connection connection, Caller caller, Statement query) throws SQLException {
        Set<Integer> pages = new HashSet<>();
        Set<String> virtual = new HashSet<>();
        try (PreparedStatement explain = BoundQuery.of(query).prepare(connection, "EXPLAIN ");
                ResultSet program = explain.executeQuery()) {
            while (program.next()) {
                String step = program.getString("opcode").toLowerCase(Locale.ROOT);
                boolean opens = OPENING.contains(step);
                if (step.equals(OPENING_VIRTUAL)) {
                    virtual.add(program.getString("p4"));
                }
                if (opens && program.getInt("p3") != 0) {
                    throw noTable(caller);
                }
                if (opens) {
                    pages.add(program.getInt("p2"));
                }
            }
        }
        if (!virtual.isEmpty()
                && !(caller.isOtherUser() && jsonTables(connection).containsAll(virtual))) {
            throw noTable(caller);
        }
        return pages;
    }

    /**
     * Returns the addresses by which the bytecode of this connection names the virtual tables that read only their argument. Lookups
     * by tag need them.
     */
    private static Set<String> jsonTables(Connection connection) throws SQLException {
        Set<String> addresses = new HashSet<>();
        PlainSql.forEach(connection, "EXPLAIN SELECT 1 FROM json_each('[]'), json_tree('[]')", step -> {
            if (step.getString("opcode").equalsIgnoreCase(OPENING_VIRTUAL)) {
                addresses.add(step.getString("p4"));
            }
        });
        return addresses;
    }

    /** Returns the table that has this root page, or one of whose indexes has it. */
    private @Nullable String owner(Connection connection, int page) throws SQLException {
        String select = "SELECT rowid, tbl_name FROM sqlite_schema WHERE rootpage = ?";
        PlainSql.Mapping<String> owner = row -> {
            schemaRows.put(page, row.getLong(1));
            return row.getString(2);
        };
        Long known = schemaRows.get(page);
        List<String> found =
                known == null ? List.of() : PlainSql.list(connection, select + " AND rowid = ?", owner, page, known);
        if (found.isEmpty()) {
            found = PlainSql.list(connection, select, owner, page);
        }
        return found.isEmpty() ? null : found.get(0);
    }

    private static RefusedException noTable(Caller caller) {
        return caller.refusal(" is restricted to some tables, but the query reads the schema or a virtual table");
    }
}
