package dev.corrosion.schema;

import dev.corrosion.crdt.Change;
import dev.corrosion.schema.TableBody.Definition;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.TableColumn;
import dev.corrosion.sql.WireNames;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the wire names of a table's columns from the comments {@code -- @corrosion renamed-from NAME}. */
final class RenamedColumns {

    static final String WORD = "renamed-from";

    private static final Pattern COMMENT = Pattern.compile(
            "(?i)" + WORD + " +(?:([\\w$\\P{ASCII}]++)|(\"(?:[^\"]|\"\")++\"|`(?:[^`]|``)++`|\\[[^]]++]))");

    private final SchemaStatement table;
    private final TableColumns columns;
    private final SchemaFaults faults;
    private final List<Definition> definitions;
    private final Map<String, String> wireNames = new LinkedHashMap<>();

    private RenamedColumns(SchemaStatement table, TableColumns columns, SchemaFaults faults) {
        this.table = table;
        this.columns = columns;
        this.faults = faults;
        this.definitions = TableBody.of(table.tokens()).definitions();
    }

    static boolean isComment(SqlToken annotation) {
        return SqlNames.lower(annotation.text()).startsWith(WORD);
    }

    /** Returns the comment that gives a column this wire name. */
    static String comment(String wireName) {
        return "-- @corrosion " + WORD + " " + (wireName.matches("\\w+") ? wireName : SqlNames.quote(wireName));
    }

    /** Reports the comments that are invalid. */
    static WireNames read(SchemaStatement table, TableColumns columns, SchemaFaults faults) {
        List<SqlToken> comments = TableAnnotations.inside(table).stream()
                .filter(RenamedColumns::isComment)
                .toList();
        if (comments.isEmpty()) {
            return WireNames.NONE;
        }
        RenamedColumns renamed = new RenamedColumns(table, columns, faults);
        comments.forEach(renamed::add);
        return new WireNames(renamed.wireNames);
    }

    private void add(SqlToken comment) {
        Matcher name = COMMENT.matcher(comment.text());
        TableColumn column = columnOf(comment).orElse(null);
        if (column == null) {
            refuse(comment, "belongs to no column. Put it at the end of the line that declares the column");
        } else if (!name.matches() || wireNames.containsKey(column.name())) {
            refuse(
                    comment,
                    "must give the column " + column.name() + " exactly one earlier name. Write the first name that"
                            + " it had, also after a second rename, and nothing else");
        } else if (column.generated()) {
            refuse(
                    comment,
                    "is on the generated column " + column.name() + ", whose values are not replicated."
                            + " Remove the comment");
        } else {
            add(
                    comment,
                    column,
                    name.group(1) != null
                            ? name.group(1)
                            : new SqlToken(SqlToken.Kind.QUOTED, name.group(2), 0).name());
        }
    }

    private void add(SqlToken comment, TableColumn column, String wire) {
        TableColumn namesake =
                columns.find(wire).filter(other -> !other.equals(column)).orElse(null);
        if (wire.equals(Change.SENTINEL)) {
            refuse(comment, "gives a name that no column can have had");
        } else if (namesake != null) {
            faults.add(
                    table,
                    comment,
                    "the column " + namesake.name() + " takes the name that the column " + column.name()
                            + " has on the wire, and under which other releases read and write it. Give "
                            + namesake.name() + " another name");
        } else if (wireNames.values().stream().anyMatch(other -> SqlNames.same(other, wire))) {
            refuse(comment, "is on two columns, which cannot have the same cells. Remove one of the comments");
        } else {
            wireNames.put(column.name(), wire);
        }
    }

    private void refuse(SqlToken comment, String why) {
        faults.add(table, comment, "'@corrosion " + comment.text() + "' " + why);
    }

    /** A comment between two definitions could mean either, unless it ends the line of the first. */
    private Optional<TableColumn> columnOf(SqlToken comment) {
        int next = (int) definitions.stream()
                .filter(one -> one.first().start() < comment.start())
                .count();
        if (next == 0 || definitions.get(next - 1).isConstraint()) {
            return Optional.empty();
        }
        List<SqlToken> tokens = definitions.get(next - 1).tokens();
        SqlToken last = tokens.get(tokens.size() - 1);
        boolean beforeComma = table.tokens().stream()
                .noneMatch(token -> token.start() > last.start() && token.start() < comment.start());
        boolean endsLine =
                next == definitions.size() || table.line(definitions.get(next).first()) > table.line(comment);
        SqlToken first = tokens.get(0);
        return comment.start() < last.start() || (table.line(last) == table.line(comment) && (beforeComma || endsLine))
                ? columns.find(first.kind() == SqlToken.Kind.LITERAL ? SqlNames.textOf(first.text()) : first.name())
                : Optional.empty();
    }
}
