package dev.corrosion.subscription;

import dev.corrosion.Statement;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.binding.ParameterBinder;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Generates a chat with overlapping rooms, the queries of its users, and batches of writes. */
final class CostWorkload {

    static final int ROOMS = 40;
    static final int MESSAGES = 20_000;
    static final String IN_MY_ROOMS = "m.room IN (SELECT room FROM members WHERE usr = :me)";
    private static final int FILTERS = 8;

    /**
     * Changes a range of messages.
     *
     * @param columns null if rows are inserted or deleted
     */
    record Batch(String sql, int first, int rows, @Nullable Set<String> columns) {

        static Batch delete(int first, int rows) {
            return new Batch("DELETE FROM messages WHERE id BETWEEN ? AND ?", first, rows, null);
        }

        static Batch update(String column, String value, int first, int rows) {
            return new Batch(
                    "UPDATE messages SET " + column + " = " + value + " WHERE id BETWEEN ? AND ?",
                    first,
                    rows,
                    Set.of(column));
        }
    }

    final int users;
    private final Random random;

    CostWorkload(Random random, int users) {
        this.random = random;
        this.users = users;
    }

    void fill(Connection connection, int roomsOfUser) throws SQLException {
        String filters = IntStream.range(0, FILTERS)
                .mapToObj(i -> ", f" + i + " INTEGER")
                .collect(Collectors.joining());
        for (String ddl : List.of(
                "CREATE TABLE messages (id INTEGER PRIMARY KEY, room INTEGER, owner INTEGER, reader INTEGER, text TEXT"
                        + filters + ")",
                "CREATE TABLE members (usr INTEGER NOT NULL, room INTEGER NOT NULL, PRIMARY KEY (usr, room))",
                "CREATE TABLE stars (message INTEGER PRIMARY KEY, usr INTEGER)",
                "CREATE INDEX messages_room ON messages (room)",
                "CREATE INDEX messages_owner ON messages (owner)",
                "CREATE INDEX messages_reader ON messages (reader)",
                "CREATE INDEX members_room ON members (room)",
                "CREATE INDEX stars_usr ON stars (usr)")) {
            PlainSql.update(connection, ddl);
        }
        PlainSql.update(connection, insert(), 1, MESSAGES);
        PlainSql.update(connection, "INSERT INTO stars SELECT id, reader FROM messages WHERE id % 13 = 0");
        for (int user = 0; user < users; user++) {
            for (int room : random.ints(0, ROOMS).distinct().limit(roomsOfUser).toArray()) {
                PlainSql.update(connection, "INSERT INTO members VALUES (?, ?)", user, room);
            }
        }
    }

    private String insert() {
        return "WITH RECURSIVE n(i) AS (SELECT ? UNION ALL SELECT i + 1 FROM n WHERE i < ?) INSERT OR REPLACE INTO messages"
                + " SELECT i, i % " + ROOMS + ", i % " + users + ", i / 7 % " + users + ", ''"
                + IntStream.range(0, FILTERS)
                        .mapToObj(i -> ", i / " + (i + 2) + " % 3")
                        .collect(Collectors.joining())
                + " FROM n";
    }

    /** Returns a SELECT of any tier, with {@code %s} for its condition. Each names all columns that batches update. */
    String select() {
        String recent = " AND m.id > " + (MESSAGES - 100 * random.nextInt(1, 10));
        return pick(
                "SELECT m.* FROM messages m WHERE %s ORDER BY m.id DESC LIMIT 20",
                "SELECT count(*), max(m.text || m.room || m.owner) FROM messages m WHERE %s" + recent,
                "SELECT m.* FROM messages m WHERE %s" + recent,
                "SELECT m.*, s.usr FROM messages m LEFT JOIN stars s ON s.message = m.id WHERE %s" + recent,
                "SELECT m.* FROM members b JOIN messages m ON m.room = b.room WHERE b.usr = :me AND %s" + recent,
                "SELECT m.id / 3, max(m.text || m.room || m.owner) FROM messages m WHERE %s" + recent
                        + " GROUP BY m.id / 3");
    }

    String condition() {
        return pick(
                "m.owner = :me",
                "m.room = :room",
                "m.room IN (:rooms)",
                "(m.owner = :me OR m.reader = :me)",
                "(m.owner = :me OR m.room IN (:rooms))",
                "(m.room, m.f0) IN ((:room, 0), (:me, 1))",
                "m.text LIKE '%' AND m.reader > :me",
                IN_MY_ROOMS,
                "(m.owner = :me OR " + IN_MY_ROOMS + ")",
                "m.id IN (SELECT message FROM stars WHERE usr = :me)");
    }

    String furtherCondition() {
        return random.nextBoolean()
                ? optionalFilters(random.nextInt(1, FILTERS + 1))
                : pick("m.f1 = TRUE", "NOT m.f2", "(m.f3 = 1 OR m.f4 = 1)", condition(), condition(), condition());
    }

    static String optionalFilters(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "(:f%1$d IS NULL OR m.f%1$d = :f%1$d)".formatted(i))
                .collect(Collectors.joining(" AND "));
    }

    /** Returns the query of a user, who has the same parameters in all texts. */
    static Statement query(String sql, int user) {
        Random choices = new Random(user * 7919L);
        Map<String, @Nullable Object> values = new HashMap<>();
        values.put("me", user);
        values.put("room", user % ROOMS);
        values.put("rooms", choices.ints(choices.nextInt(12), 0, ROOMS).boxed().toList());
        for (int i = 0; i < FILTERS; i++) {
            values.put("f" + i, choices.nextInt(5) == 0 ? Integer.valueOf(choices.nextInt(3)) : null);
        }
        values.keySet().removeIf(name -> !sql.matches(".*:" + name + "\\b.*"));
        return ParameterBinder.STANDARD.bindSubscribed(Statement.of(sql, values));
    }

    Batch batch(int rows) {
        int first = random.nextBoolean() ? MESSAGES - rows + 1 : 1 + random.nextInt(MESSAGES - rows + 1);
        return switch (random.nextInt(5)) {
            case 0 -> Batch.delete(first, rows);
            case 1 -> new Batch(insert(), first, rows, null);
            case 2 -> Batch.update("room", "(room + id / 50) % " + ROOMS, first, rows);
            case 3 -> Batch.update("owner", "(owner + 1) % " + users, first, rows);
            default -> Batch.update("text", "text || 'x'", first, rows);
        };
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
