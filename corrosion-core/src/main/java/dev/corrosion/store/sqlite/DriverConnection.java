package dev.corrosion.store.sqlite;

import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.sqlite.NativeStack.Call;
import dev.corrosion.store.sqlite.SchemaDepths.Need;
import dev.corrosion.store.sqlite.rewrite.DecimalFunctions;
import dev.corrosion.store.sqlite.rewrite.TimeKinds;
import dev.corrosion.store.sqlite.rewrite.TimeRoutines;
import dev.corrosion.store.sqlite.routines.Routine;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;
import org.sqlite.jdbc4.JDBC4Connection;
import org.sqlite.jdbc4.JDBC4PreparedStatement;
import org.sqlite.jdbc4.JDBC4Statement;

/**
 * The driver's connection, with statements that get the {@link NativeStack} that they need, and that tracing agents do not record. An
 * agent learns the SQL of a prepared statement from {@code Connection.prepareStatement}, and ignores a statement that was made in
 * another way.
 */
final class DriverConnection extends JDBC4Connection implements PlainSql.Preparer {

    private static final String PREFIX = "jdbc:sqlite:";

    private static final String DEFINITIONS = "SELECT sql FROM sqlite_schema WHERE sql IS NOT NULL"
            + " AND NOT (type = 'trigger' AND substr(name, 1, 11) = '__corrosion')";

    /** Statements that may change a table or a view, or take such a change back. */
    private static final Pattern CHANGE = Pattern.compile(
            "(?:\\s|--[^\\n]*+|/\\*.*?\\*/)*+(?:(ROLLBACK)|(?:CREATE|ALTER|DROP)(?! (?:TEMP\\w* )?TRIGGER))",
            Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

    /** False while the constructor of the driver applies the settings. */
    private final boolean configured;

    private final SchemaDepths depths;
    private final AtomicBoolean released = new AtomicBoolean();
    private final PreparedStatements idle = new PreparedStatements(this, PreparedStatements.IDLE_CAPACITY);
    private final UserSql userSql = new UserSql(this);
    private final IncrementNotes increments = new IncrementNotes();
    private boolean knowsSchema;

    /** The version that this connection has last announced; -1 if it has never changed the schema. */
    private long announced = -1;

    private DriverConnection(String database, Properties settings, SchemaDepths depths) throws SQLException {
        super(PREFIX + database, database, settings);
        this.depths = depths;
        configured = true;
        try {
            Letters.install(this);
            DecimalFunctions.install(this);
            Routine.install(this);
            TimeRoutines.install(this);
            depths.timeKinds.install(this);
            increments.install(this);
        } catch (SQLException e) {
            super.close();
            throw e;
        }
    }

    static DriverConnection open(String database, Properties settings) throws SQLException {
        SchemaDepths depths = SchemaDepths.acquire(database);
        try {
            return NativeStack.run(depths.loading(), () -> new DriverConnection(database, settings, depths));
        } catch (SQLException | RuntimeException e) {
            depths.release();
            throw e;
        }
    }

    @Override
    public void close() throws SQLException {
        if (!configured) {
            super.close();
            return;
        }
        NativeStack.run(depths.loading(), () -> {
            super.close();
            return true;
        });
        if (!released.getAndSet(true)) {
            depths.release();
        }
    }

    PreparedStatements idle() {
        return idle;
    }

    UserSql userSql() {
        return userSql;
    }

    IncrementNotes increments() {
        return increments;
    }

    TimeKinds timeKinds() {
        return depths.timeKinds;
    }

    SchemaDepths.Changed lastChange() {
        return depths.lastChange();
    }

    private void announceChange(boolean rollback) {
        if (rollback && announced < 0) {
            return;
        }
        try {
            long now = NativeStack.run(depths.loading(), this::schemaVersion);
            if (now != announced) {
                announced = now;
                depths.announce(now);
            }
        } catch (SQLException e) {
            // No connection reaches this version, so each asks SQLite before every statement.
            announced = Long.MAX_VALUE;
            depths.announce(announced);
        }
    }

    @Override
    public PreparedStatement untracedStatement(String sql) throws SQLException {
        checkOpen();
        if (!configured) {
            return new JDBC4PreparedStatement(this, sql);
        }
        Need need = need(sql);
        return NativeStack.run(need.bytes(), () -> new Prepared(sql, need));
    }

    @Override
    public PreparedStatement prepareStatement(String sql, int type, int concurrency, int holdability)
            throws SQLException {
        checkCursor(type, concurrency, holdability);
        return untracedStatement(sql);
    }

    @Override
    public Statement createStatement(int type, int concurrency, int holdability) throws SQLException {
        checkOpen();
        checkCursor(type, concurrency, holdability);
        return configured ? new Plain() : new Settings(this);
    }

    /** Learns the definitions of the file, which were not made by a statement of this process. */
    void readSchema() throws SQLException {
        NativeStack.run(SchemaDepths.MAX_LOADING, () -> {
            try (PreparedStatement select = new JDBC4PreparedStatement(this, DEFINITIONS)) {
                long version = schemaVersion();
                try (ResultSet rows = select.executeQuery()) {
                    while (rows.next()) {
                        depths.define(rows.getString(1));
                    }
                }
                depths.learned(version);
                announced = announced < 0 ? announced : version;
                return true;
            }
        });
    }

    private long schemaVersion() throws SQLException {
        try (PreparedStatement pragma = new JDBC4PreparedStatement(this, "PRAGMA schema_version");
                ResultSet row = pragma.executeQuery()) {
            return row.next() ? Integer.toUnsignedLong(row.getInt(1)) : 0;
        }
    }

    private Need need(String sql) throws SQLException {
        // Some settings must precede the first read of the file.
        if (!knowsSchema && !(sql.startsWith("PRAGMA ") && !sql.contains("_check") && !sql.contains("table_"))) {
            try {
                if (!depths.knows(schemaVersion())) {
                    readSchema();
                }
                knowsSchema = true;
            } catch (SQLException e) {
                if (!SqlErrors.isDamaged(e)) {
                    throw e;
                }
                // Of a damaged file, the statement may still read something, or else fails with its own error.
            }
        }
        Need need = depths.of(sql);
        if (need.bytes() > NativeStack.MAX) {
            throw new SQLiteException(
                    "the statement is nested too deeply: with its views and triggers, SQLite might need "
                            + (need.bytes() >> 20) + " MiB of stack, and gets " + (NativeStack.MAX >> 20)
                            + ". Split it, or pass long lists as rows of VALUES or as JSON for json_each",
                    SQLiteErrorCode.SQLITE_ERROR);
        }
        return need;
    }

    /** Returns a result whose further rows are computed with enough stack. */
    private static ResultSet withStack(ResultSet rows, long bytes) {
        // What only a large thread has is checked for each row, since another thread may read on.
        return bytes <= NativeStack.MAX_PROBED && NativeStack.has(bytes)
                ? rows
                : (ResultSet) Proxy.newProxyInstance(
                        DriverConnection.class.getClassLoader(),
                        new Class<?>[] {ResultSet.class},
                        new Guard(rows, bytes));
    }

    /** Returns the stack that the rows of a result need if the current thread lacks that, and otherwise 0. */
    static long lackedStack(ResultSet rows) {
        return rows instanceof Proxy
                        && Proxy.getInvocationHandler(rows) instanceof Guard guard
                        && !NativeStack.has(guard.bytes())
                ? guard.bytes()
                : 0;
    }

    private record Guard(ResultSet rows, long bytes) implements InvocationHandler {

        @Override
        public @Nullable Object invoke(Object proxy, Method method, Object[] args) throws Throwable {
            try {
                return method.getName().equals("next") ? NativeStack.run(bytes, rows::next) : method.invoke(rows, args);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        }
    }

    private final class Prepared extends JDBC4PreparedStatement {

        private final boolean changesSchema;
        private final boolean rollsBack;
        private Need need;

        /** What each further row of the present run needs. */
        private long running;

        Prepared(String sql, Need need) throws SQLException {
            super(DriverConnection.this, sql);
            this.need = need;
            Matcher change = CHANGE.matcher(sql);
            changesSchema = change.lookingAt();
            rollsBack = changesSchema && change.group(1) != null;
        }

        private <T> T run(Call<T> call) throws SQLException {
            if (need.revision() != depths.revision()) {
                need = need(sql);
            }
            long wildcards = 0;
            for (int i = 0; need.patternParameters() > 0 && batch != null && i < batch.length; i++) {
                wildcards = Math.max(wildcards, PatternDepth.wildcardsOf(batch[i]));
            }
            running = Math.min(
                    NativeStack.LARGE, need.running() + PatternDepth.bytes(wildcards * need.patternParameters()));
            increments.beginStatement();
            try {
                return NativeStack.run(Math.max(need.bytes(), running), call);
            } finally {
                increments.endStatement();
                if (changesSchema) {
                    announceChange(rollsBack);
                }
            }
        }

        @Override
        public boolean execute() throws SQLException {
            return run(super::execute);
        }

        @Override
        public ResultSet executeQuery() throws SQLException {
            run(super::executeQuery);
            return withStack((ResultSet) rs, running);
        }

        @Override
        public @Nullable ResultSet getResultSet() throws SQLException {
            ResultSet rows = super.getResultSet();
            return rows == null ? null : withStack(rows, running);
        }

        @Override
        public long executeLargeUpdate() throws SQLException {
            return run(super::executeLargeUpdate);
        }

        @Override
        public long[] executeLargeBatch() throws SQLException {
            return run(super::executeLargeBatch);
        }
    }

    /** Serves the driver's {@code DatabaseMetaData}, which builds compound SELECTs. */
    private final class Plain extends JDBC4Statement {

        Plain() {
            super(DriverConnection.this);
        }

        @Override
        public boolean execute(String sql) throws SQLException {
            return NativeStack.run(need(sql).bytes(), () -> super.execute(sql));
        }

        @Override
        public ResultSet executeQuery(String sql) throws SQLException {
            Need need = need(sql);
            return withStack(NativeStack.run(need.bytes(), () -> super.executeQuery(sql)), need.running());
        }
    }

    /** Runs the PRAGMAs with which the driver opens a connection. Agents record a plain statement unless it wraps another. */
    private static final class Settings extends JDBC4Statement {

        Settings(SQLiteConnection connection) {
            super(connection);
        }

        @Override
        public boolean execute(String sql) throws SQLException {
            PlainSql.execute(conn, sql);
            return false;
        }

        @Override
        public <T> T unwrap(Class<T> type) {
            return type.cast(new JDBC4Statement(conn));
        }
    }
}
