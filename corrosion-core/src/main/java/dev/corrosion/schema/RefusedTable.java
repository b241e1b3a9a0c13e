package dev.corrosion.schema;

import static dev.corrosion.sql.SqlNames.quote;

import dev.corrosion.schema.TableBody.Definition;
import dev.corrosion.sql.Nesting;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.store.sqlite.SqlErrors;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds all faults of a CREATE TABLE that SQLite refuses. SQLite names only the first, so it is given each column and
 * constraint alone.
 */
final class RefusedTable {

    private final Connection scratch;
    private final SchemaStatement statement;
    private final SchemaFaults faults;
    private final String table;
    private final String sql;
    private final TableBody body;
    private final List<Definition> columns;

    RefusedTable(Connection scratch, SchemaStatement statement, SchemaFaults faults) {
        this.scratch = scratch;
        this.statement = statement;
        this.faults = faults;
        this.table = String.valueOf(statement.name());
        this.sql = statement.source().sql();
        this.body = TableBody.of(statement.tokens());
        this.columns = body.definitions().stream()
                .filter(one -> !one.tokens().isEmpty() && !one.isConstraint() && !OtherDialects.isIndex(one.text(sql)))
                .toList();
    }

    /** Reports the faults, and returns the statement without them for further checks; null if it finds none. */
    @Nullable SchemaStatement withoutFaults() {
        List<SqlToken> tokens = statement.tokens();
        int open = statement.nameIndex() + 1;
        if (!statement.word(open, "(") || columns.isEmpty() || refusal("(a)") != null) {
            return null;
        }
        int close = Math.min(Nesting.closing(tokens, open), tokens.size() - 1);
        if (!statement.word(close, ")")) {
            return null;
        }
        int before = faults.count();
        for (int i = open + 1; i < close; i++) {
            if (statement.word(i, ",") && (i == open + 1 || i == close - 1 || statement.word(i + 1, ","))) {
                faults.add(
                        statement,
                        tokens.get(i),
                        "the table " + table + " has a comma too many, which is a syntax error; remove it");
            }
        }
        String mended = sql.substring(tokens.get(0).start(), tokens.get(open).end())
                + definitions(tokens.get(open).end()) + ") " + options(tokens.subList(close + 1, tokens.size()));
        return faults.count() == before ? null : statement.rewritten(mended);
    }

    private String definitions(int start) {
        StringBuilder text = new StringBuilder();
        int at = start;
        String comma = "";
        for (Definition definition : body.definitions()) {
            if (definition.tokens().isEmpty()) {
                continue;
            }
            String written = definition.text(sql);
            String mended = refusal(definition, written) == null
                    ? written
                    : columns.contains(definition) ? column(definition) : constraint(definition);
            text.append(OtherDialects.lineBreaks(
                    sql.substring(at, definition.first().start())));
            if (!mended.isBlank()) {
                text.append(comma);
                comma = ",";
            }
            text.append(mended);
            at = definition.first().start() + written.length();
        }
        return text.toString();
    }

    private String column(Definition column) {
        SqlToken name = column.first();
        Consumer<String> report =
                why -> faults.add(statement, name, "the column " + name.name() + " of the table " + table + ": " + why);
        if (refusal("(" + name.text() + ")") != null) {
            report.accept("the name is a syntax error without quotes; write " + quote(name.name()));
        }
        String rest = column.text(sql).substring(name.text().length());
        String mended = quote(name.name()) + " " + OtherDialects.replace(OtherDialects.COLUMNS, rest, report);
        String simple = quote(name.name()) + " TEXT" + (column.has("PRIMARY") ? " PRIMARY KEY" : "");
        return accepted(column, mended, simple, report);
    }

    private String constraint(Definition constraint) {
        Consumer<String> report = why -> faults.add(statement, constraint.first(), "the table " + table + ": " + why);
        String mended = OtherDialects.replace(OtherDialects.CONSTRAINTS, constraint.text(sql), report);
        String simple = constraint.has("PRIMARY")
                ? "PRIMARY KEY (" + quote(columns.get(0).first().name()) + ")"
                : "";
        return mended.isBlank() ? mended : accepted(constraint, mended, simple, report);
    }

    /** Returns the mended definition, or else reports why SQLite still refuses it and returns the simple one. */
    private String accepted(Definition definition, String mended, String simple, Consumer<String> report) {
        String reason = refusal(definition, mended);
        if (reason == null) {
            return mended;
        }
        report.accept(reason + "; correct it as in https://sqlite.org/lang_createtable.html");
        return simple + OtherDialects.lineBreaks(mended);
    }

    private String options(List<SqlToken> options) {
        String written = options.isEmpty() ? "" : new Definition(options).text(sql);
        if (refusal("(a TEXT PRIMARY KEY) " + written) == null) {
            return written;
        }
        String advice = options.stream().anyMatch(token -> token.is("CREATE"))
                ? "end the statement with a semicolon"
                : "remove it, since the only options are STRICT and WITHOUT ROWID";
        faults.add(statement, options.get(0), "the table " + table + ": " + OtherDialects.unsupported(written, advice));
        return "";
    }

    /** Tries a text in place of a definition, in a table with the columns that it mentions. */
    private @Nullable String refusal(Definition definition, String text) {
        String others = columns.stream()
                .map(column -> SqlNames.lower(column.first().name()))
                .filter(name -> !definition.isColumn(name) && TableBody.mentions(definition.tokens(), name))
                .distinct()
                .map(name -> quote(name) + " INTEGER, ")
                .collect(Collectors.joining());
        return refusal("(" + PresentSchema.INTERNAL + " ANY, " + others + text + ")"
                + (body.options().contains("strict") ? " STRICT" : ""));
    }

    /** Returns why SQLite refuses a table with this body; null if it does not. Creates nothing. */
    private @Nullable String refusal(String text) {
        try {
            PlainSql.prepare(scratch, "CREATE TABLE " + quote(table) + " " + text)
                    .close();
            return null;
        } catch (SQLException e) {
            return SqlErrors.reason(e);
        }
    }
}
