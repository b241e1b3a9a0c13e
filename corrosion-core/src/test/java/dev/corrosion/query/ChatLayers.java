package dev.corrosion.query;

import dev.corrosion.query.ChatSchema.Relation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * Grammar that stacks relational operators, each of which returns the columns {@code room}, {@code usr} and {@code n}.
 * Unlike {@link ChatSelects}, it uses each table once and has only plain equalities. Most of its writes are therefore
 * routed, and a condition that is too narrow is not hidden by a wide one.
 */
final class ChatLayers {

    private final Random random;
    private final List<Relation> unused = new ArrayList<>(ChatSchema.TABLES);
    private int aliases;

    ChatLayers(Random random) {
        this.random = random;
        Collections.shuffle(unused, random);
    }

    String statement() {
        if (random.nextInt(4) == 0) {
            // Each side is found through the other, also if a transaction removes both.
            return "SELECT * FROM (" + filtered(table()) + ") JOIN (" + filtered(table()) + ") USING (room)";
        }
        return filtered(relation(List.of(1, 2, 2, 2, 2, 3, 3).get(random.nextInt(7))));
    }

    private String relation(int tables) {
        int kind = random.nextInt(100);
        if (kind < 30) {
            return reduced(relation(tables));
        }
        String sql = tables == 1 ? table() : combined(tables);
        return kind < 45 ? filtered(sql) : sql;
    }

    private String table() {
        String table = unused.remove(0).sql();
        String columns =
                switch (table) {
                    case "users" -> "room, usr, status";
                    case "rooms" -> pick("room", "room", "parent AS room") + ", owner AS usr, kind";
                    case "members" -> "room, usr, role";
                    default -> pick("room", "room", "topic AS room") + ", usr, kind";
                };
        return "SELECT " + columns + " AS n FROM " + table;
    }

    private String filtered(String input) {
        return "SELECT * FROM (" + input + ") WHERE " + filter("") + pick("", "", "", "", " OR " + filter(""));
    }

    private String filter(String prefix) {
        return prefix
                + pick(
                        "room = :ROOM0",
                        "room IS :ROOM0",
                        "usr = :USER0",
                        "usr IN (:USER0, :USER1)",
                        "n = :NUMBER0",
                        "n IN (1, 2)");
    }

    /** Returns an operator under which a row can change other rows of the result. */
    private String reduced(String input) {
        String from = " FROM (" + input + ")";
        return switch (random.nextInt(8)) {
            case 0, 1, 2 ->
                "SELECT *" + from + " ORDER BY " + pick("3, 2, 1", "1 DESC, 2, 3")
                        + pick(" LIMIT 2", " LIMIT 4", " LIMIT 3 OFFSET 1");
            case 3 -> "SELECT room, max(usr) AS usr, count(*) AS n" + from + " GROUP BY room";
            case 4 -> "SELECT min(room) AS room, max(usr) AS usr, count(*) AS n" + from;
            case 5 ->
                pick(
                        "SELECT DISTINCT room, usr, 1 AS n" + from,
                        "SELECT room, usr, min(n) AS n" + from + " GROUP BY 1, 2");
            default ->
                "SELECT room, usr, " + pick("count(*)", "rank()") + " OVER ("
                        + pick("", "PARTITION BY room", "PARTITION BY usr") + " ORDER BY n) AS n" + from;
        };
    }

    private String combined(int tables) {
        int share = random.nextInt(1, tables);
        String a = "t" + aliases++;
        String b = "t" + aliases++;
        String left = "(" + relation(share) + ") " + a;
        String right = "(" + relation(tables - share) + ") " + b;
        String column = pick(".room", ".room", ".usr");
        String on =
                a + column + " = " + b + column + pick("", "", " AND " + filter(b + "."), " AND " + filter(a + "."));
        String correlated = " FROM " + right + " WHERE " + on + ")";
        String where = "SELECT * FROM " + left + " WHERE " + pick("", "", "", "NOT ", filter("") + " OR ");
        return switch (random.nextInt(10)) {
            case 0 -> where + a + column + " IN (SELECT " + b + column + " FROM " + right + ")";
            case 1 -> where + "EXISTS (SELECT 1" + correlated;
            case 2 -> where + a + ".n = (SELECT max(" + b + ".n)" + correlated;
            case 3 -> "SELECT room, usr, (SELECT count(*)" + correlated + " AS n FROM " + left;
            case 4 ->
                "SELECT * FROM " + left + pick(" UNION ", " UNION ALL ", " EXCEPT ", " INTERSECT ") + "SELECT * FROM "
                        + right;
            default -> {
                String join = pick("", "", "", " LEFT", " LEFT", " RIGHT", " FULL");
                yield "SELECT " + pick(a, b) + ".room, " + pick(a, b) + ".usr, " + pick(a, b) + ".n FROM " + left + join
                        + " JOIN " + right + " ON " + on
                        + (join.isEmpty()
                                ? ""
                                : pick("", "", " WHERE " + (join.equals(" RIGHT") ? a : b) + column + " IS NULL"));
            }
        };
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
