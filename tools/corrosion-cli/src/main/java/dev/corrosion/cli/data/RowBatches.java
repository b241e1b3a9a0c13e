package dev.corrosion.cli.data;

import dev.corrosion.CorrosionException;
import dev.corrosion.Statement;
import dev.corrosion.WriteException;
import dev.corrosion.cli.data.TableShape.Column;
import dev.corrosion.client.CorrosionClient;
import java.util.ArrayList;
import java.util.List;

/** Writes the rows of a file in transactions of bounded size. */
final class RowBatches {

    static final int MAX_ROWS = 500;

    private static final int MAX_BYTES = 2 << 20;

    /** Estimate for a value and its SQL. It also keeps a statement below SQLite's 32 766 parameters. */
    private static final int VALUE_BYTES = 100;

    private final CorrosionClient client;
    private final DataFile file;
    private final List<DataFile.Line> batch = new ArrayList<>();
    private long bytes;
    private long written;

    RowBatches(CorrosionClient client, DataFile file) {
        this.client = client;
        this.file = file;
    }

    long written() {
        return written;
    }

    /** Returns whether the rows before this one were written now. */
    boolean add(DataFile.Line row) {
        long size = 0;
        for (Object value : row.values()) {
            size += VALUE_BYTES
                    + (value instanceof String text ? text.length() : value instanceof byte[] blob ? blob.length : 0L);
        }
        boolean full = batch.size() == MAX_ROWS || bytes + size > MAX_BYTES;
        if (full) {
            flush();
        }
        batch.add(row);
        bytes += size;
        return full;
    }

    void flush() {
        if (batch.isEmpty()) {
            return;
        }
        try {
            if (!writeAsOneStatement()) {
                client.write(batch.stream()
                        .map(row -> Statement.of(
                                file.table.upsert(row.columns()), row.values().toArray()))
                        .toArray(Statement[]::new));
            }
        } catch (CorrosionException e) {
            String place = e instanceof WriteException write && write.statementIndex() >= 0
                    ? ", line " + batch.get(write.statementIndex()).line()
                    : ", from line " + batch.get(0).line();
            throw new CorrosionException(file.name + place + ": " + e.getMessage(), e);
        }
        written += batch.size();
        batch.clear();
        bytes = 0;
    }

    /** Is less work for the agent, but needs the same columns in all rows and cannot tell which row has failed. */
    private boolean writeAsOneStatement() {
        List<Column> columns = batch.get(0).columns();
        if (!batch.stream().allMatch(row -> row.columns().equals(columns))) {
            return false;
        }
        try {
            client.write(Statement.of(
                    file.table.upsert(columns, batch.size()),
                    batch.stream().flatMap(row -> row.values().stream()).toArray()));
            return true;
        } catch (WriteException e) {
            if (e.statementIndex() < 0) {
                throw e;
            }
            return false;
        }
    }
}
