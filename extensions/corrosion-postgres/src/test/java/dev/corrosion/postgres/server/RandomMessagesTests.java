package dev.corrosion.postgres.server;

import static dev.corrosion.postgres.server.RawClient.message;
import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.build.Seeds;
import dev.corrosion.build.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends messages in any order, with valid and invalid bodies. Each gets an answer, and none an internal error. */
@NullUnmarked
class RandomMessagesTests {

    private static final short NONE = 0;

    private static final List<String> STATEMENTS = List.of(
            "SELECT * FROM todo",
            "SELECT $1, $2::int FROM todo",
            "VALUES (1), (2), (3)",
            "INSERT INTO todo (id) VALUES ($1) ON CONFLICT DO NOTHING RETURNING *",
            "DELETE FROM todo",
            "BEGIN",
            "COMMIT",
            "ROLLBACK",
            "SAVEPOINT a",
            "ROLLBACK TO a",
            "SHOW ALL",
            "SET application_name = 'x'",
            "SELECT version()",
            "SELECT 1; SELECT 2",
            "",
            "SELECT (",
            "COPY todo TO STDOUT",
            "DISCARD ALL",
            "LISTEN \"SELECT id FROM todo\"");

    @TempDir
    static Path directory;

    private static TestNode node;

    @BeforeAll
    static void start() {
        node = TestNode.start(directory, TestNode.limits(10, Duration.ofSeconds(10)));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void areAnswered() throws IOException {
        for (long seed = 1; seed <= 20; seed++) {
            run(seed);
        }
    }

    @Tag("long")
    @Test
    @Tag("nightly")
    void areAnsweredWithManySeeds() throws IOException {
        for (long seed : Seeds.range("messages", 100, Tier.choose(399, 1499)).toArray()) {
            run(seed);
        }
    }

    private static void run(long seed) throws IOException {
        Random random = new Random(seed);
        try (RawClient client = RawClient.connect(node.port())) {
            boolean open = true;
            for (int i = 0; i < 20 && open; i++) {
                byte[][] messages = new byte[1 + random.nextInt(6)][];
                for (int j = 0; j < messages.length; j++) {
                    messages[j] = next(random);
                }
                client.send(messages).send(message('S'));
                open = readAnswers(client, seed);
            }
        }
    }

    /** Returns false if the server has ended the connection. */
    private static boolean readAnswers(RawClient client, long seed) throws IOException {
        // each Query and function call has a ReadyForQuery of its own: the last belongs to the following query
        client.send(message('Q', "SHOW server_version_num"));
        while (true) {
            String answer = client.answer();
            if (answer == null) {
                return false;
            }
            assertThat(answer).as("seed %s", seed).doesNotContain("XX000");
            if (answer.equals("D 170000") || answer.contains("25P02")) {
                return true;
            }
        }
    }

    private static byte[] next(Random random) {
        String sql = STATEMENTS.get(random.nextInt(STATEMENTS.size()));
        String name = List.of("", "a", "b").get(random.nextInt(3));
        return switch (random.nextInt(9)) {
            case 0 -> message('Q', sql);
            case 1, 2 -> message('P', name, sql, NONE);
            case 3 -> message('B', name, name, NONE, NONE, NONE);
            case 4 -> message('B', "", name, NONE, (short) 1, 1, new byte[] {'7'}, NONE);
            case 5 -> message('D', random.nextBoolean() ? 'S' : 'P', name);
            case 6 -> message('E', name, random.nextInt(3));
            case 7 -> message('C', random.nextBoolean() ? 'S' : 'P', name);
            default -> {
                byte[] body = new byte[random.nextInt(20)];
                random.nextBytes(body);
                yield message("PBDECHdcfF".charAt(random.nextInt(10)), body);
            }
        };
    }
}
