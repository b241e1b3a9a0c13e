package dev.corrosion.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import dev.corrosion.sql.WireNames;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Executes the query of another release, which may have other names for renamed columns. A stored query begins with a comment that has
 * its {@link WireNames}. A table whose names differ here is hidden behind a common table expression with the names of that release.
 */
final class StoredQueries {

    private static final Pattern COMMENT = Pattern.compile("/\\* renamed ([^/]+) \\*/ ");

    private final DeliveryNode node;

    StoredQueries(DeliveryNode node) {
        this.node = node;
    }

    /** Completes with the comment that precedes a query of this node when it is stored; empty if its tables have no renamed column. */
    CompletionStage<String> comment(Statement query) {
        return renamed(query).thenApply(tables -> {
            String names = tables.entrySet().stream()
                    .flatMap(table -> table.getValue().asMap().entrySet().stream()
                            .flatMap(column -> Stream.of(table.getKey(), column.getKey(), column.getValue())))
                    .map(name -> URLEncoder.encode(name, UTF_8))
                    .collect(Collectors.joining(" "));
            return names.isEmpty() ? "" : "/* renamed " + names + " */ ";
        });
    }

    /** Completes with the names that the tables of a query have here. A token for only some tables may not read them. */
    private CompletionStage<Map<String, WireNames>> renamed(Statement query) {
        return node.query(Statement.of(WireNames.OF_ALL))
                .exceptionallyCompose(e -> String.valueOf(e.getMessage()).contains("is restricted to some tables")
                        ? CompletableFuture.completedFuture(List.of())
                        : CompletableFuture.failedFuture(e))
                .thenApply(rows -> {
                    Map<String, WireNames> tables = byTable(rows.stream()
                            .flatMap(row -> row.values().stream().map(String::valueOf))
                            .toList());
                    tables.keySet().removeIf(table -> SqlTokenizer.tokenizeStored(query.sql()).stream()
                            .noneMatch(token -> token.isName() && SqlNames.same(token.name(), table)));
                    return tables;
                });
    }

    /** @param names table, local name and wire name of each column */
    private static Map<String, WireNames> byTable(List<String> names) {
        Map<String, WireNames> tables = new TreeMap<>();
        for (int i = 0; i + 2 < names.size(); i += 3) {
            WireNames known = tables.getOrDefault(names.get(i), WireNames.NONE);
            tables.put(names.get(i), known.with(names.get(i + 1), names.get(i + 2)));
        }
        return tables;
    }

    /** @param key the columns of the present key, as the stored query calls them */
    record Result(List<Row> rows, List<String> key) {}

    /** Executes a row of {@code corrosion_listener_queries}. */
    CompletionStage<Result> execute(Row stored, List<String> key) {
        Statement query = DeliveryTables.storedQuery(stored);
        Matcher comment = COMMENT.matcher(query.sql());
        Map<String, WireNames> theirs = byTable(
                comment.lookingAt()
                        ? Stream.of(comment.group(1).split(" ", -1))
                                .map(name -> URLDecoder.decode(name, UTF_8))
                                .toList()
                        : List.of());
        return renamed(query).thenCompose(own -> {
            Map<String, String> theirNames = new HashMap<>();
            CompletionStage<List<String>> views = CompletableFuture.completedFuture(List.of());
            for (String table : Stream.concat(own.keySet().stream(), theirs.keySet().stream())
                    .distinct()
                    .toList()) {
                WireNames here = own.getOrDefault(table, WireNames.NONE);
                WireNames there = theirs.getOrDefault(table, WireNames.NONE);
                if (!here.equals(there)) {
                    views = views.thenCompose(earlier -> view(table, here, there, theirNames)
                            .thenApply(view -> Stream.concat(earlier.stream(), Stream.of(view))
                                    .toList()));
                }
            }
            return views.thenCompose(all -> node.query(with(all, query)))
                    .thenApply(rows -> new Result(rows, keyIn(stored, key, theirNames)));
        });
    }

    /** @param theirNames gets the other release's name of each column, by its name here in lower case */
    private CompletionStage<String> view(
            String table, WireNames here, WireNames there, Map<String, String> theirNames) {
        return node.query(Statement.of("SELECT name FROM pragma_table_xinfo(?) ORDER BY cid", table))
                .thenApply(rows -> {
                    List<String> columns = new ArrayList<>();
                    for (Row row : rows) {
                        String name = String.valueOf(row.get(0));
                        String theirs = there.local(here.wire(name));
                        if (there.wire(theirs)
                                .equals(here.wire(name))) { // otherwise the name means another column there
                            theirNames.put(SqlNames.lower(name), theirs);
                            columns.add(SqlNames.quote(name) + " AS " + SqlNames.quote(theirs));
                        }
                    }
                    return SqlNames.quote(table) + " AS NOT MATERIALIZED (SELECT " + String.join(", ", columns)
                            + " FROM main." + SqlNames.quote(table) + ")";
                });
    }

    private static Statement with(List<String> views, Statement query) {
        if (views.isEmpty()) {
            return query;
        }
        String sql = query.sql();
        String all = String.join(", ", views);
        List<SqlToken> tokens = SqlTokenizer.tokenizeStored(sql);
        int end = tokens.get(SqlToken.isAt(tokens, 1, "RECURSIVE") ? 1 : 0).end();
        return Statement.of(
                SqlToken.isAt(tokens, 0, "WITH")
                        ? sql.substring(0, end) + " " + all + ", " + sql.substring(end)
                        : "WITH " + all + " " + sql,
                query.parameters().toArray());
    }

    private static List<String> keyIn(Row stored, List<String> key, Map<String, String> theirNames) {
        List<String> selected =
                KeyText.texts(stored, "columns").stream().map(SqlNames::lower).toList();
        return key.stream()
                .map(column -> selected.contains(SqlNames.lower(column))
                        ? column
                        : theirNames.getOrDefault(SqlNames.lower(column), column))
                .toList();
    }
}
