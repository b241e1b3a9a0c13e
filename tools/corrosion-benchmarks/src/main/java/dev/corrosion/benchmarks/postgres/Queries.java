package dev.corrosion.benchmarks.postgres;

import dev.corrosion.benchmarks.support.BenchmarkException;
import dev.corrosion.benchmarks.support.Latencies;
import dev.corrosion.benchmarks.support.Parallel;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;

/**
 * Queries of a table with the columns id, name and price, by any JDBC driver.
 *
 * @param rows number of rows, with IDs from 1
 */
record Queries(String url, int rows) {

    private static final String BY_KEY = "SELECT id, name, price FROM item WHERE id = ?";
    private static final String ALL = "SELECT id, name, price FROM item";
    private static final int FETCH_ROWS = 1000;

    /** Reads rows by their keys, one after the other. */
    Latencies latencies(int seconds) throws SQLException {
        LongStream.Builder took = LongStream.builder();
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        try (Connection connection = DriverManager.getConnection(url);
                PreparedStatement select = connection.prepareStatement(BY_KEY)) {
            for (long begun = System.nanoTime(); begun < end; begun = System.nanoTime()) {
                readOne(select);
                took.add(System.nanoTime() - begun);
            }
        }
        return new Latencies(took.build().toArray());
    }

    /** Reads rows by their keys on several connections. Returns the number of queries per second. */
    double rate(int connections, int seconds) {
        LongAdder queries = new LongAdder();
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        Parallel.run(connections, number -> queries.add(readUntil(end)));
        return (double) queries.sum() / seconds;
    }

    private long readUntil(long end) throws SQLException {
        long count = 0;
        try (Connection connection = DriverManager.getConnection(url);
                PreparedStatement select = connection.prepareStatement(BY_KEY)) {
            for (; System.nanoTime() < end; count++) {
                readOne(select);
            }
        }
        return count;
    }

    private void readOne(PreparedStatement select) throws SQLException {
        long id = ThreadLocalRandom.current().nextLong(rows) + 1;
        select.setLong(1, id);
        try (ResultSet row = select.executeQuery()) {
            if (!row.next() || row.getLong(1) != id || row.getString(2) == null) {
                throw new BenchmarkException("wrong row for " + id);
            }
        }
    }

    /** Reads the whole table. Returns the number of rows per second. */
    double stream() throws SQLException {
        long begun = System.nanoTime();
        long count = 0;
        try (Connection connection = DriverManager.getConnection(url)) {
            connection.setAutoCommit(false); // otherwise PostgreSQL's driver keeps the whole result in memory
            try (PreparedStatement select = connection.prepareStatement(ALL)) {
                select.setFetchSize(FETCH_ROWS);
                try (ResultSet result = select.executeQuery()) {
                    while (result.next()) {
                        count += result.getLong(1) > 0 && result.getString(2) != null ? 1 : 0;
                    }
                }
            }
        }
        if (count != rows) {
            throw new BenchmarkException("read " + count + " rows instead of " + rows);
        }
        return count * 1e9 / (System.nanoTime() - begun);
    }
}
