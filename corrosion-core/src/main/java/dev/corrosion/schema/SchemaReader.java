package dev.corrosion.schema;

import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions.SchemaSource;
import dev.corrosion.SchemaException;
import dev.corrosion.SchemaPlan.Kind;
import dev.corrosion.crdt.ForeignKey;
import dev.corrosion.crdt.TableOptions;
import dev.corrosion.schema.DeclaredSchema.Other;
import dev.corrosion.schema.DeclaredSchema.Table;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import dev.corrosion.store.sqlite.SqlErrors;
import dev.corrosion.store.sqlite.rewrite.OldTimesIndex;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Gives the statements of a schema to SQLite. Goes on after a fault, and leaves out the faults that follow from it. */
final class SchemaReader {

    /** Start of the name of the index that a table with expiring rows gets. */
    static final String EXPIRY_INDEX = "corrosion_expiry_";

    private static final Pattern NO_TABLE = Pattern.compile("no such table: (?:main\\.)?(.+)");

    private final Connection scratch;
    private final List<SchemaSource> sources;
    private final SchemaFaults faults;
    private final List<Table> tables = new ArrayList<>();
    private final List<Other> others = new ArrayList<>();
    private final DeclaredSchema schema = new DeclaredSchema(tables, others, new ArrayList<>());

    /** Names of the objects that were refused, in lower case. */
    private final Set<String> refused = new HashSet<>();

    /** Whether some text could not be read, which may declare any table. */
    private boolean incomplete;

    SchemaReader(Connection scratch, List<SchemaSource> sources) {
        this.scratch = scratch;
        this.sources = sources;
        this.faults = new SchemaFaults(sources);
    }

    /** @throws SchemaException with all faults */
    DeclaredSchema read() throws SQLException {
        List<SchemaStatement> statements = sources.stream()
                .distinct()
                .flatMap(source -> split(source).stream())
                .flatMap(this::declaration)
                .toList();
        for (SchemaStatement statement : Declarations.merge(statements)) {
            try {
                declare(statement);
            } catch (SchemaException e) {
                refuse(statement, e);
            }
        }
        for (Table table : tables) {
            new ReplicationRules(scratch, table, faults).check();
        }
        for (Other other : others) {
            compile(other);
        }
        faults.requireNone();
        for (Table table : tables) {
            schema.inexactChecks().addAll(InexactCheck.of(scratch, table));
            for (OldTimesIndex index :
                    OldTimesIndex.of(scratch, table.name(), table.columns().columns())) {
                others.add(new Other(Kind.INDEX, index.name(), table.name(), index.create(), table.statement()));
            }
        }
        for (int i = 0; i < others.size(); i++) {
            Other other = others.get(i);
            if (other.kind() == Kind.TRIGGER) {
                String installed = UserTrigger.of(other.sql()).rewritten(scratch);
                others.set(
                        i,
                        new Other(
                                Kind.TRIGGER, other.name(), other.target(), other.sql(), installed, other.statement()));
            }
        }
        return schema;
    }

    private List<SchemaStatement> split(SchemaSource source) {
        try {
            List<SqlToken> tokens = SqlTokenizer.tokenize(source.sql());
            List<SchemaStatement> statements = SchemaStatement.split(source, tokens);
            TableAnnotations.refuseMisplaced(source, tokens, statements, faults);
            return statements;
        } catch (CorrosionException e) {
            incomplete = true;
            int before = faults.count();
            List<SchemaStatement> readable = readable(source);
            if (faults.count() == before) {
                faults.add(source, 0, unreadable(source, e));
            }
            return readable;
        }
    }

    /** Reports the statements with characters that are refused, and returns the others. */
    private List<SchemaStatement> readable(SchemaSource source) {
        List<SchemaStatement> all;
        try {
            all = SchemaStatement.split(source, SqlTokenizer.tokenizeStored(source.sql()));
        } catch (CorrosionException e) {
            return List.of(); // with an open quote, the ends of statements are unknown
        }
        List<SchemaStatement> readable = new ArrayList<>();
        for (SchemaStatement statement : all) {
            try {
                SqlTokenizer.tokenize(statement.onItsLine(statement.sql()));
                readable.add(statement);
            } catch (CorrosionException e) {
                faults.add(statement, unreadable(source, e));
            }
        }
        return readable;
    }

    private static SchemaException unreadable(SchemaSource source, CorrosionException e) {
        return new SchemaException(source.name() + ", " + e.getMessage(), e);
    }

    /** Returns the statement if it creates something that a schema may have. */
    private Stream<SchemaStatement> declaration(SchemaStatement written) {
        SchemaStatement statement = written.rewritten(
                OtherDialects.replace(OtherDialects.HEADS, written.sql(), why -> faults.add(written, null, why)));
        try {
            statement.creates();
            return Stream.of(statement);
        } catch (SchemaException e) {
            refuse(statement, e);
            return Stream.empty();
        }
    }

    private void refuse(SchemaStatement statement, SchemaException refusal) {
        Matcher missing = NO_TABLE.matcher(refusal.getCause() instanceof SQLException e ? SqlErrors.reason(e) : "");
        if (!missing.find() || !(incomplete || refused.contains(SqlNames.lower(missing.group(1))))) {
            faults.add(statement, refusal);
        }
        String name = statement.name();
        if (name != null && statement.word(0, "CREATE")) {
            refused.add(SqlNames.lower(name));
        }
    }

    private void declare(SchemaStatement statement) {
        String type = statement.creates();
        if (type.equals("index")) {
            checkIndex(statement);
        }
        refuseSecond(statement, type);
        try {
            create(statement, type);
        } catch (SQLException e) {
            SchemaStatement rest =
                    type.equals("table") ? new RefusedTable(scratch, statement, faults).withoutFaults() : null;
            if (rest == null) {
                throw statement.refused(e);
            }
            try {
                create(rest, type);
            } catch (SQLException another) {
                throw rest.refused(another);
            }
        }
    }

    private void create(SchemaStatement statement, String type) throws SQLException {
        long before = lastObject();
        PlainSql.execute(scratch, statement.sql());
        try (PreparedStatement select = PlainSql.prepare(
                scratch,
                "SELECT name, tbl_name, sql FROM sqlite_schema WHERE rowid > ? AND type = ? AND sql IS NOT NULL")) {
            try (ResultSet row = PlainSql.bind(select, before, type).executeQuery()) {
                if (!row.next()) {
                    throw statement.refused("the statement declares nothing: the object is already declared, or TEMP");
                }
                String name = Objects.requireNonNull(row.getString(1));
                ReplicationRules.checkName(statement, name, faults);
                String target = Objects.requireNonNull(row.getString(2));
                add(type, name, target, Objects.requireNonNull(row.getString(3)), statement);
            }
        }
    }

    private void checkIndex(SchemaStatement index) {
        if (index.word(1, "UNIQUE")) {
            String table = index.tokens().stream()
                    .dropWhile(token -> !token.is("ON"))
                    .skip(1)
                    .map(SqlToken::name)
                    .findFirst()
                    .orElse("");
            faults.add(
                    index,
                    null,
                    "the table " + table + " cannot be replicated: " + ReplicationRules.UNIQUE
                            + ", and remove UNIQUE from the index");
        }
        if (index.word(index.nameIndex(), "ON")) {
            throw index.refused("give the index a name: CREATE INDEX name ON table (columns)");
        }
    }

    /** Two files, one of them possibly in a library, may use the same name. */
    private void refuseSecond(SchemaStatement statement, String type) {
        String name = statement.name();
        if (name == null) {
            return;
        }
        boolean trigger = type.equals("trigger"); // triggers have a separate namespace
        Stream.concat(
                        tables.stream()
                                .filter(table -> !trigger && SqlNames.same(table.name(), name))
                                .map(Table::statement),
                        others.stream()
                                .filter(other ->
                                        (other.kind() == Kind.TRIGGER) == trigger && SqlNames.same(other.name(), name))
                                .map(Other::statement))
                .findFirst()
                .ifPresent(first -> {
                    throw statement.refused("the " + first.creates() + " " + name + " is already declared in "
                            + first.location(null) + ": remove or rename one of them");
                });
    }

    private long lastObject() throws SQLException {
        return PlainSql.number(scratch, "SELECT coalesce(max(rowid), 0) FROM sqlite_schema");
    }

    private void add(String type, String name, String target, String sql, SchemaStatement statement)
            throws SQLException {
        if (type.equals("table")) {
            TableColumns columns = TableColumns.read(scratch, name);
            TableOptions options = TableAnnotations.options(statement, columns, faults);
            List<ForeignKey> keys = ForeignKey.read(scratch, name, statement.tokens());
            tables.add(new Table(
                    name,
                    sql,
                    statement,
                    columns,
                    TableBody.of(statement.tokens()),
                    options,
                    keys,
                    RenamedColumns.read(statement, columns, faults)));
            if (options.expiry() != null) {
                String index = EXPIRY_INDEX + name;
                String create = "CREATE INDEX " + SqlNames.quote(index) + " ON " + SqlNames.quote(name) + " ("
                        + options.expiry() + ")";
                others.add(new Other(Kind.INDEX, index, name, create, statement));
            }
            return;
        }
        Kind kind = Kind.valueOf(type.toUpperCase(Locale.ROOT));
        boolean onTable = kind == Kind.TRIGGER && schema.table(target).isPresent();
        others.add(new Other(kind, name, target, onTable ? UserTrigger.of(sql).localOnly() : sql, statement));
    }

    /** SQLite checks views and triggers only when they are used. */
    private void compile(Other other) throws SQLException {
        if (other.kind() == Kind.INDEX
                || (other.kind() == Kind.TRIGGER
                        && TableColumns.read(scratch, other.target()).columns().isEmpty())) {
            return;
        }
        String sql = other.kind() == Kind.VIEW
                ? "SELECT * FROM " + SqlNames.quote(other.name()) + " LIMIT 0"
                : UserTrigger.of(other.sql()).firing(TableColumns.read(scratch, other.target()));
        try {
            PlainSql.execute(scratch, sql);
        } catch (SQLException e) {
            refuse(other.statement(), other.statement().refused(e));
            // or those that use it would repeat its fault
            PlainSql.execute(scratch, "DROP " + other.kind().name() + " IF EXISTS " + SqlNames.quote(other.name()));
        }
    }
}
