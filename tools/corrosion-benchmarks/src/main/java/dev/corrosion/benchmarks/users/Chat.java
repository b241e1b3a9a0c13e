package dev.corrosion.benchmarks.users;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.benchmarks.support.Latencies;
import dev.corrosion.benchmarks.support.Nodes;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * The data and the writes of a chat, in which each user is the only member of the room with the same number. A message that is
 * inserted, edited or moved gets the next value of {@code at}. No room loses its newest message, so that value shows which
 * writes a result contains.
 */
final class Chat {

    static final String SCHEMA = """
            CREATE TABLE users (id INTEGER PRIMARY KEY NOT NULL, name TEXT);
            CREATE TABLE rooms (id INTEGER PRIMARY KEY NOT NULL, name TEXT);
            CREATE TABLE members (user INTEGER NOT NULL, room INTEGER NOT NULL, role TEXT, PRIMARY KEY (user, room));
            CREATE TABLE messages (id INTEGER PRIMARY KEY NOT NULL, room INTEGER, author INTEGER, at INTEGER, seen INTEGER, text TEXT);
            CREATE INDEX members_room ON members (room);
            CREATE INDEX messages_room ON messages (room, at);
            CREATE INDEX messages_author ON messages (author, at);
            CREATE VIEW unseen AS SELECT id, room, at, text FROM messages WHERE seen = 0;
            """;

    private static final int MESSAGES_PER_ROOM = 40;
    private static final int ROWS_PER_WRITE = 10_000;

    private static final String SECOND_NEWEST =
            " WHERE id = (SELECT id FROM messages WHERE room = ? ORDER BY at DESC LIMIT 1 OFFSET 1)";

    private enum Write {
        INSERT,
        EDIT,
        MOVE,
        DELETE
    }

    private static final List<Write> MIX = List.of(Write.INSERT, Write.EDIT, Write.DELETE, Write.INSERT, Write.MOVE);

    private final Corrosion node;
    private final int users;
    private final Random random;
    private long at;

    /** Continues the chat of a node, or creates it. */
    Chat(Corrosion node, int users) {
        this.node = node;
        this.users = users;
        if (messages(node) == 0) {
            fill("users SELECT i, 'user ' || i", users);
            fill("rooms SELECT i, 'room ' || i", users);
            fill("members SELECT i, i, 'owner'", users);
            String room = "i / " + MESSAGES_PER_ROOM;
            fill(
                    "messages SELECT i, " + room + ", " + room + ", i, 0, 'an earlier message'",
                    users * MESSAGES_PER_ROOM);
        }
        this.at = number(node, "SELECT max(at) AS n FROM messages");
        this.random = new Random(at);
    }

    /** Waits until another node has the messages of a new chat, and returns the answer. */
    static String awaitCopy(Corrosion node, int users) throws InterruptedException {
        return Nodes.await(() -> messages(node) == (long) users * MESSAGES_PER_ROOM);
    }

    private static long messages(Corrosion node) {
        return number(node, "SELECT count(*) AS n FROM messages");
    }

    private static long number(Corrosion node, String sql) {
        return node.query(Statement.of(sql)).get(0).getLong("n");
    }

    private void fill(String tableAndValues, int rows) {
        for (int first = 0; first < rows; first += ROWS_PER_WRITE) {
            node.write(Statement.of(
                    "WITH RECURSIVE n(i) AS (SELECT ? UNION ALL SELECT i + 1 FROM n LIMIT ?) INSERT INTO "
                            + tableAndValues + " FROM n",
                    first,
                    Math.min(ROWS_PER_WRITE, rows - first)));
        }
    }

    /** Writes to random rooms of an audience, and returns the times until its pages showed the writes, except deletes. */
    Latencies write(Audience<?> audience, int rate, int seconds) throws InterruptedException {
        long start = System.nanoTime();
        for (int i = 0; i < rate * seconds; i++) {
            Write write = MIX.get(i % MIX.size());
            int room = random.nextInt(audience.rooms());
            if (write != Write.DELETE) {
                audience.expect(room, ++at);
            }
            boolean foundNoMessage = node.write(statement(write, room)).version() == 0;
            if (foundNoMessage && write != Write.DELETE) {
                node.write(statement(Write.INSERT, room));
            }
            Nodes.sleepUntil(start + TimeUnit.SECONDS.toNanos(i + 1L) / rate);
        }
        return audience.awaitWrites();
    }

    private Statement statement(Write write, int room) {
        return switch (write) {
            case INSERT -> Statement.of("INSERT INTO messages VALUES (?1, ?2, ?2, ?1, 0, 'a new message')", at, room);
            case EDIT ->
                Statement.of("UPDATE messages SET at = ?, text = 'an edited message'" + SECOND_NEWEST, at, room);
            case MOVE ->
                Statement.of(
                        "UPDATE messages SET at = ?, room = ?, author = ?" + SECOND_NEWEST,
                        at,
                        room,
                        room,
                        random.nextInt(users));
            case DELETE -> Statement.of("DELETE FROM messages" + SECOND_NEWEST, room);
        };
    }
}
