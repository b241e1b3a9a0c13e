package dev.corrosion.benchmarks.store;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/**
 * Rows to write, generated in advance and equal in every run.
 *
 * @param all the rows ordered by primary key
 * @param shuffled the rows in random order, which is the same in every run
 */
record Rows(List<Rows.Row> all, List<Rows.Row> shuffled) {

    private static final long SEED = 42;

    /** Row of the table. */
    record Row(String id, String name, String addr, long port, String meta) {}

    Rows(int count) {
        this(make(count));
    }

    private Rows(List<Row> rows) {
        this(rows, new ArrayList<>(rows));
        Collections.shuffle(shuffled, new Random(SEED));
    }

    private static List<Row> make(int count) {
        List<Row> rows = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            rows.add(new Row(
                    String.format(Locale.ROOT, "service-%08d", i),
                    "web-" + i % 100,
                    "10." + (i >> 16) + "." + (i >> 8 & 0xff) + "." + (i & 0xff),
                    8000 + i % 1000,
                    "{\"zone\":\"eu-" + i % 3 + "\",\"version\":\"1.4." + i % 10 + "\"}"));
        }
        return rows;
    }

    /** Returns the rows from one index, inclusive, to another, exclusive. */
    Rows part(int from, int to) {
        return new Rows(all.subList(from, to));
    }

    int size() {
        return all.size();
    }
}
