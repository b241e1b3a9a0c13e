package dev.corrosion.schema;

import dev.corrosion.CorrosionOptions.SchemaSource;
import dev.corrosion.SchemaException;
import dev.corrosion.crdt.TableOptions;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import dev.corrosion.sql.TableColumn;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the options of a table from comments such as {@code -- @corrosion latest-write-wins}. They are comments so that SQLite
 * and earlier releases read the same schema, and so that changing them needs no migration.
 */
final class TableAnnotations {

    private static final Pattern COMMENT = Pattern.compile("--([^\\n]*)|/\\*(.*?)\\*/", Pattern.DOTALL);

    /** Tolerates slips in the prefix before the name of an option, which would otherwise be ignored without a word. */
    private static final Pattern ANNOTATION = Pattern.compile("(?im)^-*[\\h*]*(?:@corrosion\\b:?"
            + "|(?:@?\\h*cor+os+ion:?\\h+|@)(?=expires-at|latest-write-wins|renamed-from))(.*)$");

    private static final Pattern EXPIRES_AT = Pattern.compile("(?i)expires-at +(.+)");
    private static final String LATEST_WRITE_WINS = "latest-write-wins";

    static final String SHARED = "shared";

    private TableAnnotations() {}

    static boolean isShared(SchemaStatement table) {
        return texts(table).stream().anyMatch(SHARED::equalsIgnoreCase);
    }

    /** Returns the texts of the annotations of a statement. */
    static List<String> texts(SchemaStatement statement) {
        return inside(statement).stream().map(SqlToken::text).toList();
    }

    /** Returns the options of a table, and reports annotations that are invalid. */
    static TableOptions options(SchemaStatement table, TableColumns columns, SchemaFaults faults) {
        TableOptions options = TableOptions.NONE;
        for (SqlToken annotation : inside(table)) {
            if (RenamedColumns.isComment(annotation) || annotation.text().equalsIgnoreCase(SHARED)) {
                continue;
            }
            Matcher expiry = EXPIRES_AT.matcher(annotation.text());
            if (annotation.text().equalsIgnoreCase(LATEST_WRITE_WINS)) {
                options = new TableOptions(true, options.expiresAt());
            } else if (!expiry.matches()) {
                faults.add(
                        table,
                        annotation,
                        "'@corrosion " + annotation.text() + "' is not an option of a table. Write '@corrosion "
                                + LATEST_WRITE_WINS + "', '@corrosion expires-at COLUMN' or '@corrosion " + SHARED
                                + "', each on a line of its own");
            } else if (options.expiresAt() != null) {
                faults.add(table, annotation, "rows can expire at only one column; remove one of the options");
            } else {
                Optional<TableColumn> column = column(columns, expiry.group(1));
                if (column.isEmpty()) {
                    faults.add(table, annotation, "expires-at names no column of the table: " + expiry.group(1));
                } else {
                    options = options.expiringAt(column.get().name());
                }
            }
        }
        return options;
    }

    private static Optional<TableColumn> column(TableColumns columns, String name) {
        return columns.columns().stream()
                .filter(column ->
                        SqlNames.same(name, column.name()) || SqlNames.same(name, SqlNames.quote(column.name())))
                .findFirst();
    }

    /** Reports annotations outside of CREATE TABLE. One above a table that is commented out must not apply to the next table. */
    static void refuseMisplaced(
            SchemaSource source, List<SqlToken> tokens, List<SchemaStatement> statements, SchemaFaults faults) {
        List<SqlToken> misplaced = between(source.sql(), 0, tokens, source.sql().length());
        if (misplaced.isEmpty()) {
            return;
        }
        statements.stream().filter(one -> one.word(1, "TABLE")).forEach(table -> misplaced.removeAll(inside(table)));
        for (SqlToken annotation : misplaced) {
            int line = SqlTokenizer.line(source.sql(), annotation.start());
            faults.add(
                    source,
                    line,
                    new SchemaException(source.name() + ", line " + line + ": '@corrosion " + annotation.text()
                            + "' belongs to no table. Move it between the parentheses of CREATE TABLE"));
        }
    }

    static List<SqlToken> inside(SchemaStatement statement) {
        List<SqlToken> tokens = statement.tokens();
        return between(
                statement.source().sql(),
                tokens.get(0).start(),
                tokens,
                tokens.get(tokens.size() - 1).end());
    }

    /** Returns the annotations in a part of a text. Between its tokens there are only spaces and comments. */
    private static List<SqlToken> between(String sql, int start, List<SqlToken> tokens, int end) {
        List<SqlToken> found = new ArrayList<>();
        Matcher comment = COMMENT.matcher(sql);
        for (int i = 0; i <= tokens.size(); i++) {
            comment.region(
                    i == 0 ? start : tokens.get(i - 1).end(),
                    i == tokens.size() ? end : tokens.get(i).start());
            while (comment.find()) {
                int body = comment.group(1) == null ? 2 : 1;
                Matcher annotation = ANNOTATION.matcher(sql).region(comment.start(body), comment.end(body));
                while (annotation.find()) {
                    String text = annotation.group(1).replaceAll("\\h", " ").strip();
                    found.add(new SqlToken(SqlToken.Kind.WORD, text, annotation.start(1)));
                }
            }
        }
        return found;
    }
}
