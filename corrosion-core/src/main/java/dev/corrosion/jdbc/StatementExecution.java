package dev.corrosion.jdbc;

import dev.corrosion.jdbc.BorrowedConnection.DriverSql;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlConsumer;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.store.sqlite.UserSql;
import dev.corrosion.store.sqlite.rewrite.ResultDecimals;
import dev.corrosion.store.sqlite.rewrite.Rewrite.Rewritten;
import java.sql.Connection;
import java.sql.ParameterMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.sqlite.core.CoreStatement;
import org.sqlite.core.DB;

/** One execution of a statement: its borrowed connection, the driver's statement, and the result. */
final class StatementExecution implements JdbcResultSet.Owner {

    /** Type of result that the caller expects. */
    enum Kind {
        QUERY,
        UPDATE,
        ANY
    }

    /** Statement with its parameters. */
    record BoundStatement(JdbcSql sql, List<@Nullable Object> values) {

        dev.corrosion.Statement toStatement() {
            return new dev.corrosion.Statement(sql.text(), values, Map.of());
        }

        void bind(PreparedStatement prepared) throws SQLException {
            try {
                SqlValues.bindAll(prepared, 1, values);
            } catch (IllegalArgumentException e) {
                throw new SQLDataException(e.getMessage(), "22000", e);
            }
        }

        /** Returns the rewritten text with the SQL that gives new rows their ids. */
        String withIds(Connection driver, String text) throws SQLException {
            return sql.writes() ? UserSql.ids(driver).complete(text) : text;
        }

        /** Adds this statement to the log of a transaction. Its rewritten text lacks the SQL for ids, which would fill the log. */
        StatementLog.Entry log(BorrowedConnection borrowed, String text, long maxRows) {
            StatementLog log = borrowed.log();
            BoundStatement kept = log.isComplete()
                    ? new BoundStatement(
                            sql, values.stream().map(StatementLog::copy).toList())
                    : this;
            return log.add(
                    sql.writes() ? StatementLog.Kind.WRITE : StatementLog.Kind.READ,
                    sql.text(),
                    StatementLog.sizeOf(text, values),
                    (driver, result) -> kept.rerun(borrowed, driver, text, maxRows, result));
        }

        private void rerun(
                BorrowedConnection borrowed, Connection driver, String text, long maxRows, StatementLog.Entry result)
                throws SQLException {
            DriverSql replayed = new DriverSql(withIds(driver, text), false);
            PreparedStatement prepared = borrowed.prepare(driver, replayed);
            CheckedWrite checked = sql.writes() ? borrowed.checkedWrite() : null;
            try {
                prepared.setLargeMaxRows(maxRows);
                bind(prepared);
                if (checked == null ? prepared.execute() : checked.execute(prepared)) {
                    try (ResultSet rows = prepared.getResultSet()) {
                        result.readAgain(rows);
                    }
                } else {
                    result.count(prepared.getLargeUpdateCount());
                }
                borrowed.releaseStatement(replayed, prepared);
            } finally {
                borrowed.close(prepared);
                if (checked != null) {
                    checked.release();
                }
            }
        }
    }

    private final JdbcStatement statement;
    private final JdbcConnection connection;
    private final JdbcSql sql;

    /** Set while something is open. */
    private @Nullable BorrowedConnection borrowed;

    private @Nullable PreparedStatement open;

    /** SQL from which the open statement was prepared. */
    private String prepares = "";

    /** The open statement of a batch as it is logged. */
    private String openText = "";

    /** Whether the text that was last rewritten, and the open statement of a batch, have a RETURNING for generated keys. */
    private boolean returnsKeys;

    private boolean openReturnsKeys;
    private ResultDecimals decimals = ResultDecimals.NONE;
    private StatementLog.@Nullable Entry logged;

    /** Set until the result of the write has been read or closed. */
    private @Nullable CheckedWrite checked;

    private @Nullable JdbcResultSet rows;
    private @Nullable ResultSet result;
    private long updateCount = -1;

    /** Whether the driver's statement has not failed, and has returned no rows or is a query that may be kept. */
    private boolean reusable;

    StatementExecution(JdbcStatement statement, JdbcSql sql) {
        this.statement = statement;
        this.connection = statement.connection();
        this.sql = sql;
    }

    void run(BoundStatement entry, Kind kind, GeneratedKeys keys) throws SQLException {
        if (kind == Kind.UPDATE && !sql.writes()) {
            throw new SQLException("executeUpdate cannot run a query: " + sql.text());
        }
        begin(connection.borrow(List.of(entry), statement.queryTimeout()), current -> {
            ResultSet found = statement.use(current, driver -> run(current, driver, entry, kind, keys));
            if (found == null) {
                finish();
            } else {
                rows = new JdbcResultSet(connection.lock(), current, found, this);
                result = rows.proxy();
                reusable = sql.keepable();
            }
        });
    }

    private @Nullable ResultSet run(
            BorrowedConnection current, Connection driver, BoundStatement entry, Kind kind, GeneratedKeys keys)
            throws SQLException {
        current.beginStatement(driver, entry.toStatement(), entry.sql().writes());
        String text = rewrite(driver, entry, keys, kind);
        String complete = entry.withIds(driver, text);
        PreparedStatement prepared = current.prepare(driver, forDriver(complete));
        open = prepared;
        prepares = complete;
        prepared.setLargeMaxRows(statement.maxRows());
        entry.bind(prepared);
        StatementLog.Entry noted = entry.log(current, text, statement.maxRows());
        logged = noted;
        try {
            // The driver refuses a query without columns before it runs.
            if (kind == Kind.QUERY
                    && (!entry.sql().writes()
                            || ((CoreStatement) prepared).pointer.safeRunInt(DB::column_count) == 0)) {
                return prepared.executeQuery();
            }
            boolean hasRows = execute(current, prepared, entry);
            noteRowid(driver, hasRows || prepared.getLargeUpdateCount() > 0);
            if (kind == Kind.QUERY || (hasRows && kind == Kind.ANY && !returnsKeys)) {
                return checked == null ? prepared.getResultSet() : checked.result(prepared);
            }
            updateCount = count(prepared, hasRows, keys, returnsKeys, noted);
        } catch (SQLException e) {
            noted.failed(e);
            throw e;
        }
        reusable = true;
        return null;
    }

    private void noteRowid(Connection driver, boolean hasWritten) throws SQLException {
        LastRowid last = connection.lastRowid();
        if (last != null && hasWritten && sql.inserts()) {
            last.note(driver);
        }
    }

    private boolean execute(BorrowedConnection current, PreparedStatement prepared, BoundStatement entry)
            throws SQLException {
        CheckedWrite write = entry.sql().writes() ? current.checkedWrite() : null;
        checked = write;
        return write == null ? prepared.execute() : write.execute(prepared);
    }

    /** Call it within {@link BorrowedConnection#use}, when the driver's statement has ended. */
    private void releaseChecked() {
        if (checked != null) {
            checked.release();
            checked = null;
        }
    }

    /** Returns the number of changed rows. A RETURNING clause that the caller did not request has one row for each. */
    private long count(
            PreparedStatement prepared, boolean hasRows, GeneratedKeys keys, boolean ofKeys, StatementLog.Entry noted)
            throws SQLException {
        if (!hasRows) {
            long count = prepared.getLargeUpdateCount();
            noted.count(count);
            releaseChecked();
            return count;
        }
        long count = 0;
        try (ResultSet returned = prepared.getResultSet()) {
            for (; noted.next(returned); count++) {
                if (ofKeys) {
                    keys.add(returned);
                }
            }
        } finally {
            releaseChecked();
        }
        return count;
    }

    /**
     * Runs statements one after the other in one transaction.
     *
     * @param counts receives the number of rows changed by each statement, even if a later one fails
     */
    void runAll(List<BoundStatement> entries, GeneratedKeys keys, List<Long> counts) throws SQLException {
        begin(connection.borrow(entries, statement.queryTimeout()), current -> {
            for (BoundStatement entry : entries) {
                counts.add(
                        Objects.requireNonNull(statement.use(current, driver -> runOne(current, driver, entry, keys))));
            }
            current.use(driver -> {
                noteRowid(driver, counts.stream().anyMatch(count -> count > 0));
                return null;
            });
            reusable = true;
            finish();
        });
    }

    private long runOne(BorrowedConnection current, Connection driver, BoundStatement entry, GeneratedKeys keys)
            throws SQLException {
        current.beginStatement(driver, entry.toStatement(), entry.sql().writes());
        // The entries of a prepared statement mostly have the same text, which is prepared once.
        boolean same = entry.sql().equals(sql) && UserSql.of(driver, sql.text()).suits(entry.values());
        PreparedStatement prepared = open;
        String text = same && prepared != null ? openText : rewrite(driver, entry, keys, Kind.UPDATE);
        String complete = same && prepared != null ? prepares : entry.withIds(driver, text);
        boolean ofKeys = (same && prepared != null) ? openReturnsKeys : returnsKeys;
        if (prepared == null || !same) {
            prepared = current.prepare(driver, forDriver(complete));
            if (same) {
                open = prepared;
                prepares = complete;
                openText = text;
                openReturnsKeys = ofKeys;
            }
        }
        prepared.clearParameters();
        entry.bind(prepared);
        StatementLog.Entry noted = entry.log(current, text, 0);
        try {
            long count = count(prepared, execute(current, prepared, entry), keys, ofKeys, noted);
            if (!same) {
                current.releaseStatement(forDriver(complete), prepared);
            }
            return count;
        } catch (SQLException e) {
            noted.failed(e);
            throw e;
        } finally {
            if (!same) {
                current.close(prepared);
            }
        }
    }

    /** Returns the text that is prepared for a statement, apart from {@linkplain BoundStatement#withIds its ids}. */
    private String rewrite(Connection driver, BoundStatement entry, GeneratedKeys keys, Kind kind) throws SQLException {
        JdbcSql written = entry.sql();
        String complete = keys.complete(driver, written, kind != Kind.UPDATE);
        Rewritten rewritten = UserSql.of(driver, complete, entry.values());
        returnsKeys = !complete.equals(written.text());
        decimals = rewritten.decimals();
        return rewritten.sql();
    }

    @Override
    public ResultDecimals decimals() {
        return decimals;
    }

    private DriverSql forDriver(String text) {
        return new DriverSql(text, statement.isTraced());
    }

    /** Prepares the statement without running it. */
    void describe() throws SQLException {
        begin(connection.borrowToDescribe(), current -> {
            open = current.use(driver -> {
                String text =
                        rewrite(driver, new BoundStatement(sql, List.of()), new GeneratedKeys(List.of()), Kind.ANY);
                if (sql.writes()) {
                    return current.prepare(driver, forDriver(text));
                }
                // A query that was kept does not know its columns.
                PreparedStatement query = PlainSql.prepare(driver, text, statement.isTraced());
                current.track(query);
                return query;
            });
        });
    }

    @Nullable ResultSetMetaData resultMetaData() throws SQLException {
        BorrowedConnection current = borrowed;
        PreparedStatement described = open;
        if (current == null || described == null) {
            throw SqlExceptions.closed("statement");
        }
        ResultSetMetaData metaData = current.use(driver -> {
            ResultSetMetaData found = described.getMetaData();
            return found == null || found.getColumnCount() == 0 ? null : found;
        });
        return metaData == null ? null : JdbcResultSet.metaData(connection.lock(), current, metaData, decimals);
    }

    ParameterMetaData parameterMetaData() throws SQLException {
        BorrowedConnection current = borrowed;
        PreparedStatement described = open;
        if (current == null || described == null) {
            throw SqlExceptions.closed("statement");
        }
        ParameterMetaData metaData = Objects.requireNonNull(current.use(driver -> described.getParameterMetaData()));
        return JdbcResultSet.forwarding(connection.lock(), current, ParameterMetaData.class, metaData);
    }

    /** Starts the execution on a connection, and gives the connection back if that fails. */
    private void begin(BorrowedConnection current, SqlConsumer<BorrowedConnection> start) throws SQLException {
        borrowed = current;
        try {
            start.accept(current);
        } catch (Throwable e) {
            fail();
            throw e;
        }
    }

    boolean isOpen() {
        return borrowed != null;
    }

    @Nullable ResultSet result() {
        return result;
    }

    /** Returns the number of changed rows, or -1 if there is a result. */
    long updateCount() {
        return updateCount;
    }

    @Override
    public boolean next(ResultSet found) throws SQLException {
        BorrowedConnection current = borrowed;
        StatementLog.Entry noted = logged;
        if (current == null || noted == null) {
            throw SqlExceptions.closed("result");
        }
        return Boolean.TRUE.equals(statement.use(current, driver -> {
            try {
                boolean more = noted.next(found);
                if (!more) {
                    releaseChecked();
                }
                return more;
            } catch (SQLException e) {
                reusable = false;
                noted.failed(e);
                throw e;
            }
        }));
    }

    /** Commits in autocommit mode when all rows of a write have been read. */
    @Override
    public void done(boolean closed) throws SQLException {
        if (closed) {
            finish();
            statement.completed();
        } else if (borrowed != null && connection.isForOneStatement(borrowed) && sql.writes()) {
            finish();
        }
    }

    @Override
    public Statement statement() {
        return statement.proxy();
    }

    /** Closes what is open, and commits in autocommit mode. */
    void finish() throws SQLException {
        if (borrowed != null && open != null && reusable) {
            borrowed.releaseStatement(forDriver(prepares), open);
        }
        BorrowedConnection current = release();
        if (current != null) {
            connection.done(current);
        }
    }

    private void fail() {
        BorrowedConnection current = release();
        if (current != null) {
            connection.failed(current);
        }
    }

    private @Nullable BorrowedConnection release() {
        BorrowedConnection current = borrowed;
        borrowed = null;
        if (rows != null) {
            rows.invalidate();
        }
        if (current != null && open != null) {
            current.close(open);
        }
        open = null;
        if (current != null && checked != null && checked.hasSavepoint()) {
            current.ifAttached(this::releaseChecked);
        }
        return current;
    }
}
