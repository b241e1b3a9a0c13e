package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.TableColumn;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.From;
import dev.corrosion.sql.syntax.Node;
import dev.corrosion.sql.syntax.Select;
import dev.corrosion.sql.syntax.Span;
import dev.corrosion.sql.syntax.View;
import dev.corrosion.store.sqlite.rewrite.Rewrite.Use;
import dev.corrosion.store.sqlite.rewrite.Scope.Source;
import dev.corrosion.store.sqlite.rewrite.TypedSql.Reference;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Keeps the meaning of names when other passes move or replace SQL, and puts the query of a view in place of its name if that changes. */
final class Names {

    private static final Pattern COMMENTS = Pattern.compile("(?s)(?:\\s++|--[^\\n]*+|/\\*.*?(?:\\*/|\\z))++");

    private final TypedSql sql;
    private final Edits edits;
    private final Use use;
    private final List<String> unknown = new ArrayList<>(0);

    Names(TypedSql sql, Edits edits, Use use) {
        this.sql = sql;
        this.edits = edits;
        this.use = use;
    }

    /** Returns a query that selects from another one, whose columns get these names. */
    static String renamed(String query, List<String> names, String selected) {
        return "WITH corrosion_rows (" + names.stream().map(SqlNames::quote).collect(Collectors.joining(", "))
                + ") AS (" + query + ") SELECT " + selected + " FROM corrosion_rows";
    }

    /** Returns the names in double quotes that may be no columns. */
    List<String> unknown() {
        return List.copyOf(unknown);
    }

    void visit(Node node) {
        if (node instanceof Expr.Name name) {
            column(name);
        } else if (node instanceof From.Table table) {
            table(table);
        } else if (node instanceof From.Source source
                && source.alias() == null
                && source.rows() instanceof From.Table table
                && query(table) != null) {
            edits.replace(table, edits.text(table) + " AS " + SqlNames.quote(table.name()));
        }
    }

    private void column(Expr.Name name) {
        Reference reference = sql.references.get(name);
        Source source = reference == null ? null : reference.source();
        if (source != null && (use == Use.ROW || (name.schema() != null && source.table() == null))) {
            // Other tables may have the names of a generated column too, and a subquery in place of a view has no
            // schema.
            edits.respell(name.span(), source.qualified(name.column()));
        } else if (reference == null
                && name.table() == null
                && (use == Use.STATEMENT || use == Use.SUBSCRIPTION)
                && sql.parsed.text().startsWith("\"", name.span().start())) {
            edits.replace(name, SqlNames.backQuote(name.column()));
            unknown.add(name.column());
        }
    }

    private void table(From.Table table) {
        String query = query(table);
        if (query != null) {
            edits.replace(table, "(" + query + ")");
        } else if (sql.parsed.tree() instanceof View && table.schema() == null && table.arguments() == null) {
            // The WITH of a statement that uses the view must not hide the table.
            edits.respell(table.span(), "main." + sql.parsed.text(table));
        }
    }

    private @Nullable String query(From.Table table) {
        Catalog.TypedView view = sql.results.containsKey(table) ? null : sql.catalog.view(SqlNames.lower(table.name()));
        return view == null ? null : view.query();
    }

    /** Names the columns of a result that SQLite would name after their replacements. */
    void keepLabels(List<Select.Result> results) {
        for (Select.Result result : results) {
            if (result instanceof Select.ResultColumn item && item.alias() == null && mayLoseLabel(item)) {
                keepLabel(item);
            }
        }
    }

    /** Any later replacement also gives the parameters numbers, and drops a comment after the statement. */
    private boolean mayLoseLabel(Select.ResultColumn item) {
        Expr value = item.value();
        boolean mayChange = edits.hasAny(item) || (!(value instanceof Expr.Name) && value.has(Expr.Parameter.class));
        return (mayChange && !edits.text(item).equals(sql.parsed.text(item)))
                || (item.span().end() == sql.root().span().end()
                        && !withComments(value).equals(sql.parsed.text(value)));
    }

    private void keepLabel(Select.ResultColumn item) {
        // The piece begins early, so that the text of the expression stays without the alias. It must not split a
        // keyword.
        String all = sql.parsed.text();
        int before = item.span().start() - 1;
        while (before > 0 && Character.isLetter(all.charAt(before)) && Character.isLetter(all.charAt(before - 1))) {
            before--;
        }
        edits.respell(
                new Span(before, item.span().end()),
                all.substring(before, item.span().start()) + " " + edits.text(item) + " AS "
                        + SqlNames.quote(label(item.value())));
    }

    private String label(Expr value) {
        Reference name = sql.column(value);
        TableColumn declared = name == null ? null : name.column().declared();
        return declared != null
                ? declared.name()
                : value.bare() instanceof Expr.Name other ? other.column() : withComments(value);
    }

    /** SQLite's label reaches up to the next token. */
    private String withComments(Expr value) {
        Matcher comments = COMMENTS.matcher(sql.parsed.text())
                .region(value.span().end(), sql.parsed.text().length());
        return sql.parsed.text(value) + (comments.lookingAt() ? comments.group().stripTrailing() : "");
    }
}
