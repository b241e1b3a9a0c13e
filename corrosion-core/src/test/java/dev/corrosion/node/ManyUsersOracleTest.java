package dev.corrosion.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.build.LongerAtNight;
import dev.corrosion.build.Seeds;
import dev.corrosion.node.SubscribedNodes.User;
import dev.corrosion.query.Chat;
import dev.corrosion.query.OracleQueries.OracleQuery;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Many users with their own queries on real nodes. {@code -Dusers.seeds=SEED..SEED} repeats the queries and the
 * transactions of a seed, but not the order of concurrent ones, which a failure prints.
 */
@Tag("medium")
class ManyUsersOracleTest {

    private static final int TEXTS = 25;
    private static final int ROUNDS = 25;
    private static final int MAX_FIRST_ROWS = 100;
    private static final int ROOMS = 3;
    private static final int TRANSFERS = 12;

    /** Queries whose column {@code n} adds up to 0 between transactions. They are costly if {@code COST} is. */
    private static final List<String> BALANCED = List.of(
            "SELECT id, n FROM entry e WHERE room = ?1 AND COST",
            "SELECT e.id, e.n + c.n AS n, c.n AS own FROM entry e JOIN counter c USING (id) WHERE e.room = ?1 AND COST",
            "SELECT id % 2 AS side, sum(n) AS n FROM entry e WHERE room = ?1 AND COST GROUP BY id % 2",
            "SELECT n FROM entry e WHERE room = ?1 AND n > 0 AND COST"
                    + " UNION ALL SELECT n FROM counter WHERE room = ?1 AND n < 0",
            "SELECT n FROM entry e WHERE id IN (SELECT id FROM counter WHERE room = ?1) AND COST");

    private static final String COSTLY = "length(hex(zeroblob(50000 + e.id))) > 0";

    @Test
    void usersSeeTheResultsOfTheirQueries(@TempDir Path directory) throws SQLException {
        chat(Seeds.few("users", 1), directory);
    }

    @LongerAtNight
    @Test
    void manySeeds(@TempDir Path directory) throws SQLException {
        chat(Seeds.upTo("users", 4, 60), directory);
    }

    private static void chat(LongStream seeds, Path directory) throws SQLException {
        for (long seed : seeds.toArray()) {
            Random random = new Random(seed);
            Chat chat = new Chat(random);
            try (SubscribedNodes nodes = new SubscribedNodes(directory.resolve("seed" + seed), chat.ddl())) {
                try {
                    play(nodes, chat, random);
                } catch (AssertionError | RuntimeException e) {
                    throw new AssertionError("users.seeds=" + seed + ".." + seed + ": " + e + "\n" + nodes.script(), e);
                }
            }
        }
    }

    private static void play(SubscribedNodes nodes, Chat chat, Random random) throws SQLException {
        nodes.writeAndCheck(List.of(chat.transaction()));
        List<Statement> queries = new ArrayList<>(Stream.generate(chat::queries)
                .limit(TEXTS)
                .flatMap(List::stream)
                .map(OracleQuery::statement)
                .filter(query -> isUsable(nodes.writer, query))
                .toList());
        List<User> users = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            // Most users are there from the start. The others come and go while the nodes write.
            for (int i = round == 0 ? queries.size() - ROUNDS : 1; i > 0; i--) {
                Statement query = queries.remove(random.nextInt(queries.size()));
                for (Corrosion node : List.of(nodes.writer, nodes.receiver)) {
                    users.add(nodes.subscribe(node, query, query, random.nextInt(4) == 0));
                }
            }
            users.remove(random.nextInt(users.size())).cancel();
            int transactions = random.nextInt(3) == 0 ? 2 + random.nextInt(6) : 1;
            nodes.writeAndCheck(
                    Stream.generate(chat::transaction).limit(transactions).toList());
        }
        if (Seeds.areFixed("users")) {
            assertThat(users.stream().filter(user -> user.seen.size() > 1).count())
                    .as("users whose result has changed")
                    .isGreaterThan(users.size() / 4);
        }
    }

    private static boolean isUsable(Corrosion node, Statement query) {
        try {
            return node.query(query).size() <= MAX_FIRST_ROWS;
        } catch (CorrosionException e) {
            return false; // for example because of an ambiguous name
        }
    }

    @Test
    void usersSeeWholeTransactionsWhileQueriesAreCostly(@TempDir Path directory) throws SQLException {
        List<String> ddl = Stream.of("entry", "counter")
                .map(table -> "CREATE TABLE " + table + " (id INTEGER NOT NULL PRIMARY KEY, room INTEGER, n INTEGER)")
                .toList();
        for (long seed : Seeds.few("users", 1).toArray()) {
            try (SubscribedNodes nodes = new SubscribedNodes(directory.resolve("seed" + seed), ddl)) {
                transfer(nodes, new Random(seed));
            }
        }
    }

    private static void transfer(SubscribedNodes nodes, Random random) throws SQLException {
        List<User> users = new ArrayList<>();
        for (String sql : BALANCED) {
            for (int room = 0; room < ROOMS; room++) {
                Statement cheap = Statement.of(sql.replace("COST", "1"), room);
                Statement query = room == 0 ? Statement.of(sql.replace("COST", COSTLY), room) : cheap;
                for (Corrosion node : List.of(nodes.writer, nodes.receiver)) {
                    users.add(nodes.subscribe(node, query, cheap, random.nextInt(4) == 0));
                }
            }
        }
        for (int transactions : new int[] {TRANSFERS, 100}) {
            nodes.writeAndCheck(IntStream.range(0, transactions)
                    .mapToObj(i -> balancedWrite(random))
                    .toList());
        }
        for (User user : users) {
            for (Map<Row, Integer> result : user.seen) {
                assertThat(result.entrySet().stream()
                                .mapToLong(row -> row.getKey().getLong("n") * row.getValue())
                                .sum())
                        .as("sum of %s for %s", result, user)
                        .isZero();
            }
        }
    }

    /** Writes the same cells of four rows, so that they stay balanced in whichever order transactions arrive. */
    private static List<Statement> balancedWrite(Random random) {
        int id = 2 * random.nextInt(TRANSFERS);
        int room = random.nextInt(ROOMS);
        int amount = 1 + random.nextInt(1_000_000);
        boolean deletes = random.nextInt(8) == 0;
        List<Statement> statements = new ArrayList<>();
        for (String table : List.of("entry", "counter")) {
            for (int side = 0; side < 2; side++) {
                statements.add(Statement.of(
                        deletes
                                ? "DELETE FROM " + table + " WHERE id = " + (id + side)
                                : "INSERT INTO " + table + " VALUES (" + (id + side) + ", " + room + ", "
                                        + (side == 0 ? amount : -amount)
                                        + ") ON CONFLICT DO UPDATE SET room = excluded.room, n = excluded.n"));
            }
        }
        return statements;
    }
}
