package dev.corrosion.postgres.sql;

import static dev.corrosion.postgres.type.PgType.UNKNOWN;

import dev.corrosion.memory.HeapMeter;
import dev.corrosion.postgres.sql.routines.Errors;
import dev.corrosion.postgres.sql.routines.Lists;
import dev.corrosion.postgres.type.PgType;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What the parts of the analysis share while they turn one syntax tree into a typed tree. */
final class Analysis {
    private static final int MAX_DEPTH = 500;

    /** Some constructs, such as BETWEEN, repeat their operands, so that a short text can make a large tree. */
    private static final int MAX_NODES = 2_000_000;

    private static final int NODE_BYTES = 128;

    final Tables tables;
    final ZoneId zone;
    final List<@Nullable PgType> declared;
    final List<@Nullable PgType> parameters = new ArrayList<>();
    final List<String> reads = new ArrayList<>();
    final Set<String> catalog = new LinkedHashSet<>();
    final Casts casts = new Casts(this);
    final OverloadResolver calls = new OverloadResolver(this);
    final QueryAnalyzer queries = new QueryAnalyzer(this);

    @Nullable String written;

    boolean locks;
    boolean nowait;

    private final Set<String> sources = new HashSet<>(Set.of("excluded"));
    private final HeapMeter meter = new HeapMeter();
    private int depth;
    private int nodes;

    Analysis(Tables tables, ZoneId zone, List<@Nullable PgType> declared) {
        this.tables = tables;
        this.zone = zone;
        this.declared = declared;
    }

    /** Analyses a statement and emits its SQL. */
    Plan plan(Syntax.Statement statement) {
        Syntax.Statement body = statement instanceof Syntax.With with ? with.body() : statement;
        Syntax.Table target = body instanceof Syntax.Insert insert
                ? insert.table()
                : body instanceof Syntax.Change change ? change.table() : null;
        written = target == null ? null : source(target.name());
        NameScope scope = new NameScope(null);
        List<Query.Common> common = statement instanceof Syntax.With with ? queries.common(with, scope) : List.of();
        Query query =
                target == null ? queries.typed(body, scope) : new WriteAnalyzer(this, target, scope).analyse(body);
        Errors.refuse(target == null && query.fields().isEmpty(), "a result without columns", "select a value");
        if (!catalog.isEmpty() && (written != null || !reads.isEmpty())) {
            String used = catalog.iterator().next();
            throw Errors.unsupported(
                    (used.endsWith("regex") ? "a regular expression" : used) + " together with the table \""
                            + (written == null ? reads.get(0) : written) + '"',
                    "it works in queries of pg_catalog and without a table");
        }
        PgStatement.Kind kind = written != null
                ? PgStatement.Kind.WRITE
                : catalog.isEmpty() ? PgStatement.Kind.QUERY : PgStatement.Kind.CATALOG_QUERY;
        String tag = body instanceof Syntax.Change change
                ? change.assignments().isEmpty() ? "DELETE" : "UPDATE"
                : written == null ? "SELECT" : "INSERT 0";
        List<@Nullable PgType> types = new ArrayList<>();
        if (query.values().stream().noneMatch(Expr.Star.class::isInstance)) {
            query.values().forEach(value -> types.add(value.type() == UNKNOWN ? null : value.type()));
        }
        String sql = new QueryEmitter().statement(common.isEmpty() ? query : new Query.With(common, query));
        return plan(
                new PgStatement(kind, sql, null, parameters, types, tag), Lists.map(query.fields(), Query.Field::name));
    }

    Plan plan(PgStatement statement, List<String> names) {
        return new Plan(statement, names, Set.copyOf(reads), written, locks, nowait, catalog);
    }

    /** Returns a name that no other source of rows has, so that SQLite cannot resolve a column differently. */
    String source(String wanted) {
        String name = wanted;
        while (name.isEmpty() || !sources.add(name.toLowerCase(Locale.ROOT))) {
            name += " " + sources.size();
        }
        return name;
    }

    Query.Derived derived(Query query) {
        return new Query.Derived(query, source("subquery"));
    }

    SchemaTables.Declaration declaration(String table, String column) {
        return tables instanceof SchemaTables schema
                ? schema.declaration(table, column)
                : SchemaTables.Declaration.PLAIN;
    }

    /** Begins a node of the tree, which {@link #leave} ends. */
    void enter() {
        meter.allocated(NODE_BYTES);
        Errors.require(++depth <= MAX_DEPTH && ++nodes <= MAX_NODES, "54001", "the statement is too complex; split it");
    }

    <T> T leave(T node) {
        depth--;
        return node;
    }
}
