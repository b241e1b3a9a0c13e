package dev.corrosion.schema;

import static dev.corrosion.sql.SqlNames.quote;

import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.ForeignKey;
import dev.corrosion.crdt.ForeignKey.Action;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.internal.ReservedTables;
import dev.corrosion.sql.Nesting;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.TableColumn;
import dev.corrosion.sql.UnicodeText;
import dev.corrosion.store.sqlite.SqlErrors;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether a table can be replicated. A merge sets single columns of single rows in any order, so everything is
 * rejected that would make it fail on some nodes, or leave nodes with different contents.
 */
final class ReplicationRules {

    private static final NodeLog log = new NodeLog(ReplicationRules.class);

    /** Words with which other databases number rows, and which SQLite takes for a part of the type. */
    private static final Pattern NUMBERED = Pattern.compile("(?i)\\b((SMALL|BIG)?SERIAL|IDENTITY|AUTO_INCREMENT)\\b");

    private static final List<String> RESERVED = List.of("corrosion_", "__corrosion");

    /** The columns of the lock tables of libraries, whose names for the tables can be configured. */
    private static final Map<String, List<String>> LOCKS = Map.of(
            "ShedLock", List.of("name", "lock_until", "locked_at", "locked_by"),
            "Quartz", List.of("sched_name", "lock_name"),
            "Spring Integration", List.of("lock_key", "region", "client_id"));

    static final String UNIQUE =
            "UNIQUE constraints besides the primary key cannot be guaranteed: two nodes may write one row each, and both rows exist after"
                    + " the merge. Use the primary key, or check for duplicates when reading";

    static final String OWN_KEY =
            "use a globally unique key, such as a UUID as TEXT, or a plain INTEGER PRIMARY KEY, whose values the node generates";

    private final Connection scratch;
    private final SchemaFaults faults;
    private final DeclaredSchema.Table table;

    ReplicationRules(Connection scratch, DeclaredSchema.Table table, SchemaFaults faults) {
        this.scratch = scratch;
        this.faults = faults;
        this.table = table;
    }

    void check() throws SQLException {
        checkLocks();
        checkKey();
        checkColumns();
        checkIndexes();
        checkForeignKeys();
        checkChecks();
    }

    static boolean isReserved(String name) {
        return !ReservedTables.contains(name) && RESERVED.stream().anyMatch(SqlNames.lower(name)::startsWith);
    }

    /** Rejects names reserved for the node's own tables and triggers. */
    static void checkName(SchemaStatement statement, String name, SchemaFaults faults) {
        if (isReserved(name)) {
            faults.add(
                    statement,
                    null,
                    name + ": names that begin with " + String.join(" or ", RESERVED)
                            + " are reserved; choose another name");
        }
    }

    private void checkLocks() {
        LOCKS.forEach((library, columns) -> {
            if (columns.stream().allMatch(name -> table.columns().find(name).isPresent())) {
                refuse(
                        null,
                        "it is the lock table of " + library + ", and each instance would get the lock in its own copy."
                                + " Remove the table. Run scheduled jobs with @OncePerCluster, or keep the locks in a"
                                + " central database");
            }
        });
    }

    private void checkKey() {
        if (table.columns().key().isEmpty()) {
            refuse(
                    null,
                    "it has no PRIMARY KEY, so nodes could not identify its rows. Add a key such as id TEXT PRIMARY KEY, or"
                            + " PRIMARY KEY (a, b) with the columns that identify a row");
        }
        table.statement().tokens().stream()
                .filter(token -> token.is("AUTOINCREMENT"))
                .findFirst()
                .ifPresent(token -> {
                    refuse(
                            token,
                            "AUTOINCREMENT assigns the same numbers to "
                                    + table.columns().key().get(0).name() + " on every node; remove it and " + OWN_KEY);
                });
        for (TableColumn column : table.columns().key()) {
            if (column.type().isEmpty() || column.type().equalsIgnoreCase("ANY")) {
                refuse(
                        definition(column),
                        "the key column " + column.name() + " has no type, so 1 and 1.0 would be one key in some"
                                + " places and two in others; declare it TEXT, INTEGER or BLOB");
            }
        }
    }

    private void checkColumns() throws SQLException {
        for (TableColumn column : table.columns().columns()) {
            if (column.name().equals(Change.SENTINEL)) {
                refuse(definition(column), "the column name " + Change.SENTINEL + " is reserved; choose another name");
            }
            if (NUMBERED.matcher(column.type()).find()) {
                log.warn(
                        "{}: the type {} generates no values for the column {} of the table {}; pass one with each INSERT, and {}",
                        table.statement().location(definition(column)),
                        column.type(),
                        column.name(),
                        table.name(),
                        OWN_KEY);
            }
            if (column.hasDefault() && !isValidText(String.valueOf(column.defaultValue()))) {
                refuse(
                        definition(column),
                        "the DEFAULT of the column " + column.name() + " is a text that is not valid UTF-8; make it a"
                                + " BLOB");
            }
        }
    }

    /** Only an expression can produce another text; one that SQLite cannot compute produces none. */
    private boolean isValidText(String defaultValue) {
        if (!defaultValue.contains("(")) {
            return true;
        }
        try (PreparedStatement statement = PlainSql.prepare(
                        scratch,
                        "SELECT CAST(v AS BLOB) FROM (SELECT (" + defaultValue + ") AS v) WHERE typeof(v) = 'text'");
                ResultSet row = statement.executeQuery()) {
            return !row.next() || UnicodeText.isValid(row.getBytes(1));
        } catch (SQLException e) {
            return true;
        }
    }

    private void checkIndexes() throws SQLException {
        String indexes = "SELECT name FROM pragma_index_list(?) WHERE origin = ";
        for (String index : PlainSql.texts(scratch, indexes + "'pk'", table.name())) {
            String sql = "SELECT name, coll FROM pragma_index_xinfo(?) WHERE key AND upper(coll) <> 'BINARY'";
            PlainSql.forEach(scratch, sql, row -> refuseCollation(row.getString(1), row.getString(2)), index);
        }
        for (String index : PlainSql.texts(scratch, indexes + "'u' ORDER BY seq DESC", table.name())) {
            refuseUnique(index);
        }
    }

    private void refuseCollation(String column, String collation) {
        refuse(
                table.columns().find(column).map(this::definition).orElse(null),
                "the key column " + column + " has the collation " + collation
                        + ", so different keys would be the same row; remove the collation");
    }

    private void refuseUnique(String index) throws SQLException {
        List<String> columns = PlainSql.texts(scratch, "SELECT name FROM pragma_index_info(?)", index);
        refuse(constraint("UNIQUE", columns), UNIQUE + ", and remove UNIQUE from (" + String.join(", ", columns) + ")");
    }

    private void checkForeignKeys() {
        for (ForeignKey key : table.foreignKeys()) {
            List<String> actions = new ArrayList<>();
            if (key.onUpdate().writes()) {
                actions.add("ON UPDATE " + key.onUpdate().sql());
            }
            if (key.onDelete() == Action.SET_DEFAULT) {
                actions.add("ON DELETE " + key.onDelete().sql());
            }
            String subject = "the foreign key of " + String.join(", ", key.columns());
            if (!actions.isEmpty()) {
                refuse(
                        constraint("REFERENCES", key.columns()),
                        subject + " has another action than ON DELETE CASCADE or SET NULL. Remove "
                                + String.join(" and ", actions) + ", and write the action into your transaction");
            } else if (key.onDelete() == Action.SET_NULL
                    && !key.columns().stream().allMatch(this::takesNull)) {
                refuse(
                        constraint("REFERENCES", key.columns()),
                        subject
                                + " cannot be set to NULL, since it has a column that is NOT NULL, generated or part of the"
                                + " primary key. Write ON DELETE CASCADE, or remove the action");
            }
        }
    }

    private boolean takesNull(String name) {
        return table.columns()
                .find(name)
                .filter(column -> !column.notNull() && !column.generated() && column.key() == 0)
                .isPresent();
    }

    /** Returns the beginning of the definition that has a constraint on the given columns. */
    private @Nullable SqlToken constraint(String keyword, List<String> columns) {
        return table.body().definitions().stream()
                .filter(one -> one.has(keyword)
                        && columns.stream()
                                .allMatch(name -> one.isConstraint()
                                        ? TableBody.mentions(one.tokens(), name)
                                        : one.isColumn(name)))
                .min(Comparator.comparingInt(one -> one.tokens().size()))
                .map(TableBody.Definition::first)
                .orElse(null);
    }

    private void checkChecks() {
        for (List<SqlToken> check : checks(table.statement().tokens())) {
            checkCheck(check.get(0), check.subList(1, check.size()));
        }
    }

    /** Returns each CHECK of a statement with its expression. */
    static List<List<SqlToken>> checks(List<SqlToken> tokens) {
        return IntStream.range(0, tokens.size() - 1)
                .filter(i -> tokens.get(i).is("CHECK") && tokens.get(i + 1).is("("))
                .mapToObj(i -> tokens.subList(i, Math.min(Nesting.closing(tokens, i + 1) + 1, tokens.size())))
                .toList();
    }

    /** @param expression expression with its parentheses */
    private void checkCheck(SqlToken at, List<SqlToken> expression) {
        List<TableColumn> used = table.columns().columns().stream()
                .filter(column -> TableBody.mentions(expression, column.name()))
                .toList();
        if (used.size() > 1) {
            refuse(
                    at,
                    "a CHECK over several columns ("
                            + String.join(
                                    ", ", used.stream().map(TableColumn::name).toList())
                            + ") cannot hold: each node may change one of them, and the merge"
                            + " has both changes. Remove it, and check it when you write");
        }
        if (used.size() == 1
                && used.get(0).key() == 0
                && !used.get(0).generated()
                && !used.get(0).isRequired()) {
            checkDefault(at, used.get(0), expression);
        }
    }

    private void checkDefault(SqlToken at, TableColumn column, List<SqlToken> expression) {
        String check = SqlToken.span(table.statement().source().sql(), expression);
        String value = column.defaultValue() == null ? "NULL" : column.defaultValue();
        try (PreparedStatement statement = PlainSql.prepare(
                        scratch,
                        "SELECT NOT " + check + " FROM (SELECT " + value + " AS " + quote(column.name()) + ") AS "
                                + quote(table.name()));
                ResultSet row = statement.executeQuery()) {
            if (row.next() && row.getBoolean(1)) {
                refuse(
                        at,
                        "the DEFAULT of the column " + column.name() + " breaks its own CHECK, but a row may"
                                + " arrive before this column of it; choose a DEFAULT that passes");
            }
        } catch (SQLException e) {
            refuse(
                    at,
                    "the CHECK of the column " + column.name() + " fails for its DEFAULT: " + SqlErrors.reason(e)
                            + "; change one of them");
        }
    }

    private @Nullable SqlToken definition(TableColumn column) {
        return table.body()
                .column(column.name())
                .map(definition -> definition.tokens().get(0))
                .orElse(null);
    }

    private void refuse(@Nullable SqlToken at, String why) {
        faults.add(table.statement(), at, "the table " + table.name() + " cannot be replicated: " + why);
    }
}
