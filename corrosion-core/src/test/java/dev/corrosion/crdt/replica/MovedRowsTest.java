package dev.corrosion.crdt.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.ChangePage;
import dev.corrosion.crdt.LocalTransaction;
import dev.corrosion.crdt.TableOptions;
import dev.corrosion.crdt.TouchedRow;
import dev.corrosion.crdt.replica.IncompleteRows.Evidence;
import dev.corrosion.sql.PlainSql;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** L10: a node that changes a key also moves the values of the column {@code phone}, which it does not declare. */
class MovedRowsTest {

    private static final String USERS = "email TEXT PRIMARY KEY NOT NULL, name";
    private static final String TWO_USERS = "INSERT INTO users VALUES ('a', 'Ann', '111'), ('b', 'Bob', '222')";
    private static final ActorId MOVER = new ActorId(new UUID(0, 2));
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    private final DivergenceSite newer;
    private final DivergenceSite mover;

    /** Does not declare the column either. */
    private final DivergenceSite relay;

    private final List<TouchedRow> touched = new ArrayList<>();

    MovedRowsTest(@TempDir Path directory) {
        newer = new DivergenceSite(directory.resolve("newer.db"), new ActorId(new UUID(0, 1)));
        mover = new DivergenceSite(directory.resolve("mover.db"), MOVER);
        relay = new DivergenceSite(directory.resolve("relay.db"), new ActorId(new UUID(0, 3)));
    }

    @AfterEach
    void close() {
        List.of(newer, mover, relay).forEach(DivergenceSite::close);
    }

    private void create(String columns, String... writes) {
        List.of(newer, mover, relay).forEach(site -> site.create("users", "CREATE TABLE users (" + columns + ")"));
        newer.addColumn("users", "phone");
        newer.write(writes);
        mover.fetch(newer);
        relay.fetch(newer);
    }

    /** Writes on the mover, and returns the changes that it would push. */
    private List<Change> move(int maxBytes, String... statements) {
        return mover.database()
                .write(c -> {
                    Recorder recorder = mover.replica().recorder();
                    recorder.begin(NOW);
                    for (String sql : statements) {
                        DivergenceSite.run(c, sql);
                    }
                    LocalTransaction done = recorder.finish();
                    ChangePage page = recorder.changes(done, maxBytes);
                    recorder.rows(done, page, 100, touched::add);
                    return page.changes();
                })
                .join();
    }

    /** Returns the key and phone of each row, on which all nodes must agree after the statements. */
    private String phonesAfter(String key, String... statements) {
        List<Change> pushed = move(Integer.MAX_VALUE, statements);
        assertThat(mover.version(MOVER, pushed.get(0).dbVersion())).isEqualTo(pushed);
        assertThat(pushed).extracting(Change::seq).doesNotHaveDuplicates();
        relay.merge(pushed);
        newer.fetch(relay);
        for (DivergenceSite older : List.of(mover, relay)) {
            older.addColumn("users", "phone");
            assertThat(older.rows("SELECT * FROM users")).isEqualTo(newer.rows("SELECT * FROM users"));
        }
        assertThat(mover.changes()).containsExactlyInAnyOrderElementsOf(newer.changes());
        String select = "SELECT " + key + " || '=' || coalesce(phone, 'null') FROM users ORDER BY 1";
        List<String> rows = newer.database().read(c -> PlainSql.list(c, select, row -> row.getString(1)));
        return String.join(" ", rows);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            b=222 c=111   | UPDATE users SET email = 'c' WHERE email = 'a'
            b=222 c=111   | UPDATE users SET email = 'c', name = 'Cy' WHERE email = 'a'
            ax=111 bx=222 | UPDATE users SET email = concat(email, 'x')
            b=111         | UPDATE OR REPLACE users SET email = 'b' WHERE email = 'a'
            b=222 c=111   | INSERT INTO users VALUES ('a', '') ON CONFLICT DO UPDATE SET email = 'c'
            b=222 d=111   | UPDATE users SET email = 'c' WHERE email = 'a'; UPDATE users SET email = 'd' WHERE email = 'c'
            a=111 b=222   | UPDATE users SET email = 'c' WHERE email = 'a'; UPDATE OR IGNORE users SET email = 'a' WHERE email = 'c'
            a=222 b=111   | UPDATE users SET email = upper(email); UPDATE users SET email = iif(email = 'A', 'b', 'a')
            b=222 d=111   | SAVEPOINT s; UPDATE users SET email = upper(email); ROLLBACK TO s; RELEASE s; UPDATE users SET email = 'd' WHERE email = 'a'
            b=222         | UPDATE users SET email = 'c' WHERE email = 'a'; DELETE FROM users WHERE email = 'c'
            b=222 c=null  | REPLACE INTO users VALUES ('a', 'Al'); UPDATE users SET email = 'c' WHERE email = 'a'
            a=111 b=null  | INSERT INTO users VALUES ('c', 'Cy'); UPDATE OR REPLACE users SET email = 'b' WHERE email = 'c'
            """)
    void movesValuesOfUndeclaredColumn(String expected, String statements) {
        create(USERS, TWO_USERS);
        assertThat(phonesAfter("email", statements.split(";", -1))).isEqualTo(expected);
    }

    @Test
    void movesThemWithCompositeKey() {
        create(
                "r REAL NOT NULL, t TEXT NOT NULL, b BLOB NOT NULL, i INTEGER NOT NULL, PRIMARY KEY (i, b, t, r)",
                "INSERT INTO users VALUES (2, 'é', x'', -1, '111'), (2.5, '', x'00ff', 300, '222')");
        assertThat(phonesAfter("i", "UPDATE users SET i = i + 1, r = r * 2")).isEqualTo("0=111 301=222");
    }

    @Test
    void movesThemWithRowid() {
        create("id INTEGER PRIMARY KEY NOT NULL, name", "INSERT INTO users VALUES (1, 'Ann', '111')");
        assertThat(phonesAfter("id", "UPDATE users SET rowid = 7")).isEqualTo("7=111");
    }

    @Test
    void movesThemInWideTable() {
        String more = IntStream.range(0, 32).mapToObj(i -> ", c" + i).collect(Collectors.joining());
        create(USERS + more, "INSERT INTO users (email, phone) VALUES ('a', '111')");
        assertThat(phonesAfter("email", "UPDATE users SET email = 'c', c3 = 1")).isEqualTo("c=111");
    }

    @Test
    void givesThemTheTimeOfTheMoveIfLatestWriteWins() {
        create(USERS, TWO_USERS);
        mover.database()
                .write(c -> {
                    TableOptions.store(c, Map.of("users", new TableOptions(true, null)));
                    mover.replica().schema().refresh(c, "users");
                    return true;
                })
                .join();
        assertThat(phonesAfter("email", "UPDATE users SET email = 'c' WHERE email = 'a'"))
                .isEqualTo("b=222 c=111");
        assertThat(newer.version(MOVER, 1))
                .filteredOn(change -> !change.isSentinel())
                .extracting(Change::colVersion)
                .containsOnly(NOW.toEpochMilli() * 1000);
    }

    /** The stored change would otherwise win on the nodes that have it, and be lost on this one. */
    @Test
    void countsOnFromStoredChangeOfIncompleteRowAtNewKey() {
        create(USERS, TWO_USERS);
        newer.write("INSERT INTO users VALUES ('c', 'Cy', '7')");
        newer.write("UPDATE users SET phone = '8' WHERE email = 'c'");
        long last = newer.write("UPDATE users SET phone = '9' WHERE email = 'c'");
        List<Change> update = newer.version(newer.replica().own().id(), last);
        mover.database()
                .write(c -> mover.replica().merges().incompleteRows(c).admit(update, Evidence.NONE))
                .join();

        newer.merge(move(Integer.MAX_VALUE, "UPDATE users SET email = 'c' WHERE email = 'a'"));
        assertThat(newer.rows("SELECT email FROM users WHERE phone = '111'")).hasSize(1);
    }

    @Test
    void countsThemInSizeOfLargeVersion() {
        create(USERS, TWO_USERS);
        move(300, "UPDATE users SET name = 'x'", "UPDATE users SET email = upper(email)");
        List<Change> version = mover.version(MOVER, 1);
        assertThat(version).extracting(Change::cid).contains("phone");
        assertThat(mover.replica().recorder().sizes().isIntact(1, version.size() - 2))
                .isFalse();
    }

    @Test
    void keepsThemFromSubscriptions() {
        create(USERS, TWO_USERS);
        move(Integer.MAX_VALUE, "UPDATE users SET email = 'c' WHERE email = 'a'");
        assertThat(touched).flatExtracting(TouchedRow::columns).containsOnly("name");
    }
}
