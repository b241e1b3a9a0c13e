package dev.corrosion.store.file;

import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.sqlite.Indexes;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a check has found wrong with a file.
 *
 * @param text the first line of SQLite's report
 * @param indexes the indexes that the report names
 */
public record Finding(Kind kind, String text, Set<String> indexes) {

    /** How far the fault goes. */
    public enum Kind {
        /** Only {@linkplain Indexes#computed computed indexes} differ from their tables. */
        STALE_INDEX,
        /** An index has more or fewer entries than its table has rows. */
        INDEX_SIZE,
        /** Pages of indexes are damaged, or pages that hold nothing. */
        DERIVED_PAGES,
        /** An index differs from its table, and nothing tells which of them is right. */
        UNDECIDED,
        /** Rows are damaged or missing, and a write to other tables does not harm the rest. */
        ROWS,
        /** The file as a whole is damaged or missing, so that any write may destroy rows. */
        CONTENT
    }

    private static final Pattern TREE = Pattern.compile("^Tree (\\d+) page");
    private static final Pattern PAGE = Pattern.compile("^(?:Multiple uses|Fragmentation).* page (\\d+)$");

    /** With these faults, SQLite may write to a page that has rows of another table. */
    private static final Pattern SHARED_PAGE = Pattern.compile("2nd reference|invalid page number|^Freelist: ");

    /** Damage hits the rows of a page or so. If more rows differ from a computed index, another program has computed it. */
    private static final int ROWS_OF_A_PAGE = 200;

    /** Returns a finding that no rebuild mends. */
    public static Finding ofRows(String text, List<String> report) {
        return new Finding(
                report.stream().anyMatch(SHARED_PAGE.asPredicate()) ? Kind.CONTENT : Kind.ROWS, text, Set.of());
    }

    public static Finding ofContent(String text) {
        return new Finding(Kind.CONTENT, text, Set.of());
    }

    /** Classifies a report. A line of an unknown form counts as damage of rows. */
    static Finding of(Connection connection, List<String> lines) throws SQLException {
        Map<String, String> byRoot = new HashMap<>();
        PlainSql.forEach(
                connection,
                "SELECT rootpage, name FROM sqlite_schema WHERE type = 'index'",
                row -> byRoot.put(row.getString(1), row.getString(2)));
        Set<String> broken = new TreeSet<>();
        Set<String> differing = new TreeSet<>();
        Set<String> pages = new TreeSet<>();
        boolean unused = false;
        boolean freeList = false;
        for (String line : lines) {
            Optional<String> mismatch = Indexes.mismatchIn(line);
            Matcher tree = TREE.matcher(line);
            Matcher page = PAGE.matcher(line);
            if (mismatch.isPresent()) {
                differing.add(mismatch.get());
            } else if (line.contains("2nd reference")) {
                return ofRows(line, lines); // the page may belong to a table too
            } else if (tree.find() && byRoot.containsKey(tree.group(1))) {
                broken.add(byRoot.get(tree.group(1)));
            } else if (page.find()) {
                pages.add(page.group(1));
            } else if (line.startsWith("Freelist: ")) {
                freeList = true;
            } else if (line.endsWith("never used")) {
                unused = true;
            } else {
                return ofRows(line, lines);
            }
        }
        if (!pages.isEmpty()) {
            List<String> owners = PlainSql.texts(
                    connection, "SELECT name FROM dbstat WHERE pageno IN (" + String.join(",", pages) + ")");
            if (owners.size() != pages.size()) {
                return ofRows(lines.get(0), lines);
            }
            broken.addAll(owners);
        }
        Set<String> indexes = new TreeSet<>(differing);
        indexes.addAll(broken);
        // A new index would take its pages from the damaged list of free pages.
        if (!byRoot.values().containsAll(indexes) || (freeList && !indexes.isEmpty())) {
            return ofRows(lines.get(0), lines);
        }
        differing.removeAll(broken);
        Indexes.computed(connection).forEach(differing::remove);
        Kind kind = kind(lines, differing, unused || freeList || !broken.isEmpty());
        boolean valueMayBeDamaged =
                kind == Kind.STALE_INDEX && lines.size() <= ROWS_OF_A_PAGE && Indexes.areOfThisSqlite(connection);
        return new Finding(valueMayBeDamaged ? Kind.UNDECIDED : kind, lines.get(0), indexes);
    }

    /** @param differing the indexes that differ from their tables although they are intact and hold only copies of columns */
    private static Kind kind(List<String> lines, Set<String> differing, boolean badPages) {
        if (differing.isEmpty()) {
            return badPages ? Kind.DERIVED_PAGES : Kind.STALE_INDEX;
        }
        if (badPages) {
            return Kind.CONTENT; // pages of different times
        }
        // Only the tables of the application have records by which their size can be confirmed.
        return differing.stream()
                        .allMatch(index -> !index.contains("__corrosion_")
                                && lines.contains("wrong # of entries in index " + index))
                ? Kind.INDEX_SIZE
                : Kind.UNDECIDED;
    }

    /** Returns whether the rows may be intact. */
    public boolean isDerived() {
        return kind != Kind.ROWS && kind != Kind.CONTENT;
    }

    /** Returns whether bytes of the file are wrong. */
    public boolean isDamage() {
        return kind != Kind.STALE_INDEX;
    }
}
