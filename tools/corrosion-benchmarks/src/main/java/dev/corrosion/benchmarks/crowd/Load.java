package dev.corrosion.benchmarks.crowd;

import dev.corrosion.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** Steady loads of one writer. */
enum Load {
    UPDATES(5),
    DOCUMENT(200),
    QUEUE(250),
    REFRESH(1000),
    HEARTBEATS(500),
    FILES(2000);

    static final String TABLE = "CREATE TABLE item (id INTEGER PRIMARY KEY NOT NULL, revision INTEGER, body TEXT)";

    private final long intervalMillis;

    Load(long intervalMillis) {
        this.intervalMillis = intervalMillis;
    }

    Duration interval() {
        return Duration.ofMillis(intervalMillis);
    }

    /** Returns the statements of a transaction. The first one has the number 1. */
    List<Statement> transaction(int number) {
        Statement clear = Statement.of("DELETE FROM item");
        return switch (this) {
            case UPDATES -> List.of(rows(number % 1000, 1, 200, number));
            case DOCUMENT -> List.of(rows(0, 1, 100_000, number));
            case QUEUE -> List.of(clear, rows(500L * number, 500, 100, number));
            case REFRESH -> List.of(clear, rows(0, 2000, 20, number));
            case HEARTBEATS ->
                List.of(number == 1 ? rows(0, 4000, 20, 1) : Statement.of("UPDATE item SET revision = ?", number));
            case FILES -> List.of(rows(number, 1, 2_000_000, number));
        };
    }

    private static Statement rows(long firstId, int count, int bytes, int revision) {
        return Statement.of("""
                WITH RECURSIVE n (i) AS (VALUES (0) UNION ALL SELECT i + 1 FROM n LIMIT ?)
                INSERT INTO item SELECT ? + i, ?, hex(randomblob(?)) FROM n WHERE true
                ON CONFLICT DO UPDATE SET revision = excluded.revision, body = excluded.body
                """, count, firstId, revision, bytes / 2);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
