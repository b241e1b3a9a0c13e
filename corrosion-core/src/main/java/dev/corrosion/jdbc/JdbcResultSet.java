package dev.corrosion.jdbc;

import dev.corrosion.JavaValues;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.sql.TimeType;
import dev.corrosion.store.sqlite.rewrite.ResultDecimals;
import dev.corrosion.values.internal.PlainResult;
import dev.corrosion.values.internal.Readers;
import java.lang.reflect.Method;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.Calendar;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import javax.sql.rowset.serial.SerialBlob;
import org.jspecify.annotations.Nullable;

/** Result as users see it. Forwards to the driver's result for as long as its connection is borrowed. */
final class JdbcResultSet extends ProxyHandler {

    /** Statement or metadata query to which the result belongs. */
    interface Owner {
        /** Moves the driver's result to its next row, with the timeout of the statement. */
        boolean next(ResultSet rows) throws SQLException;

        /** Called when all rows have been read or the result has been closed; may be called more than once. */
        void done(boolean closed) throws SQLException;

        /** Returns the statement as users see it, or null if there is none. */
        @Nullable Statement statement();

        default ResultDecimals decimals() {
            return ResultDecimals.NONE;
        }
    }

    private final ReentrantLock lock;
    private final BorrowedConnection borrowed;
    private final ResultSet rows;
    private final Owner owner;
    private final ResultDecimals decimals;
    private volatile boolean closed;

    JdbcResultSet(ReentrantLock lock, BorrowedConnection borrowed, ResultSet rows, Owner owner) {
        super(lock);
        this.lock = lock;
        this.borrowed = borrowed;
        this.rows = rows;
        this.owner = owner;
        this.decimals = owner.decimals();
    }

    ResultSet proxy() {
        return Proxies.of(PlainResult.class, this);
    }

    /** Marks the result as closed, without releasing resources. */
    void invalidate() {
        closed = true;
    }

    @Override
    @Nullable Object call(Object self, Method method, @Nullable Object[] args) throws Throwable {
        switch (method.getName()) {
            case "close" -> {
                if (!closed) {
                    closed = true;
                    owner.done(true);
                }
                return null;
            }
            case "isClosed" -> {
                return closed || !borrowed.isOpen();
            }
            default -> {
                if (closed) {
                    throw SqlExceptions.closed("result");
                }
                return open(self, method, args);
            }
        }
    }

    private @Nullable Object open(Object self, Method method, @Nullable Object[] args) throws Throwable {
        if (JdbcDecimals.mayAnswer(decimals, method.getName(), args)) {
            Object value =
                    borrowed.use(driver -> JdbcDecimals.get(decimals, rows, column(args), method.getName(), args));
            if (value != null) {
                return value;
            }
        }
        return switch (method.getName()) {
            case "next" -> next();
            case "getStatement" -> owner.statement();
            case "getMetaData" ->
                metaData(lock, borrowed, Objects.requireNonNull(borrowed.use(driver -> rows.getMetaData())), decimals);
            case "getWarnings" -> null;
            case "getDate", "getTime", "getTimestamp" -> temporal(method.getName(), args);
            case "getBlob" -> {
                Object bytes = value(args, byte[].class);
                yield bytes == null ? null : new SerialBlob((byte[]) bytes);
            }
            case "getInt" -> integer(args, Integer.MIN_VALUE, Integer.MAX_VALUE).intValue();
            case "getShort" -> integer(args, Short.MIN_VALUE, Short.MAX_VALUE).shortValue();
            case "getByte" -> integer(args, Byte.MIN_VALUE, Byte.MAX_VALUE).byteValue();
            case "getBoolean" ->
                borrowed.use(driver -> {
                    int column = column(args);
                    return rows.getBoolean(column) || "true".equalsIgnoreCase(rows.getString(column));
                });
            // Reflection would take as long as these getters.
            case "getLong" -> borrowed.use(driver -> whole(column(args)));
            case "getDouble" -> borrowed.use(driver -> rows.getDouble(column(args)));
            case "getString" -> borrowed.use(driver -> rows.getString(column(args)));
            case "wasNull" -> borrowed.use(driver -> rows.wasNull());
            case "getPlainObject" -> borrowed.use(driver -> rows.getObject(column(args)));
            case "getObject" -> {
                if (args.length == 1) {
                    yield borrowed.use(driver -> object(column(args)));
                }
                yield args[1] instanceof Class<?> type ? value(args, type) : forward(method, args);
            }
            default -> method.isDefault() ? unhandled(self, method, args) : forward(method, args);
        };
    }

    private @Nullable Object forward(Method method, @Nullable Object[] args) throws SQLException {
        return borrowed.use(driver -> Proxies.invoke(rows, method, args));
    }

    private int column(@Nullable Object[] args) throws SQLException {
        return args[0] instanceof Integer column ? column : rows.findColumn(argument(args, 0, String.class));
    }

    private @Nullable Object object(int column) throws SQLException {
        TimeType time = decimals.time(column - 1);
        return time == null ? rows.getObject(column) : JdbcTimes.of(time, rows.getObject(column));
    }

    /** SQLite goes on with a REAL when integers overflow, and the driver would return the nearest long for it. */
    private long whole(int column) throws SQLException {
        long value = rows.getLong(column);
        if ((value == Long.MAX_VALUE || value == Long.MIN_VALUE) && Math.abs(rows.getDouble(column)) > 0x1p63) {
            throw new SQLDataException(
                    "the value " + rows.getString(column) + " of column "
                            + rows.getMetaData().getColumnLabel(column)
                            + " is out of range for a long: read it with getDouble or getBigDecimal",
                    "22003");
        }
        return value;
    }

    /** Reads a number and checks its range, since the driver truncates it. */
    private Long integer(@Nullable Object[] args, long min, long max) throws SQLException {
        return Objects.requireNonNull(borrowed.use(driver -> {
            int column = column(args);
            long value = rows.getLong(column);
            if (value < min || value > max) {
                throw new SQLDataException(
                        "the value " + value + " of column "
                                + rows.getMetaData().getColumnLabel(column)
                                + " is out of range for the requested type: read it with getLong",
                        "22003");
            }
            return value;
        }));
    }

    private @Nullable Object temporal(String getter, @Nullable Object[] args) throws SQLException {
        ZoneId zone = args.length > 1 && args[1] instanceof Calendar calendar
                ? calendar.getTimeZone().toZoneId()
                : null;
        return convert(args, getter.substring("get".length()), value -> switch (getter) {
            case "getDate" -> Readers.date(value, zone);
            case "getTime" -> Readers.time(value, zone);
            default -> Readers.timestamp(value, zone);
        });
    }

    private @Nullable Object value(@Nullable Object[] args, Class<?> type) throws SQLException {
        if (!JavaValues.isKnown(type)) {
            throw new SQLFeatureNotSupportedException("unsupported type for getObject: " + type.getName(), "0A000");
        }
        return convert(args, type.getSimpleName(), value -> JavaValues.read(value, type));
    }

    private @Nullable Object convert(@Nullable Object[] args, String type, Function<Object, Object> conversion)
            throws SQLException {
        return borrowed.use(driver -> {
            int column = column(args);
            Object value = decimals.number(column - 1, SqlValues.read(rows, column));
            try {
                return value == null ? null : conversion.apply(value);
            } catch (DateTimeException | IllegalArgumentException e) {
                throw new SQLDataException(
                        "the column " + rows.getMetaData().getColumnLabel(column) + " cannot be read as " + type + ": "
                                + e.getMessage(),
                        "22018",
                        e);
            }
        });
    }

    private boolean next() throws SQLException {
        if (!owner.next(rows)) {
            owner.done(false);
            return false;
        }
        return true;
    }

    /**
     * Returns metadata that is accessed through the borrowed connection, since the driver's object reads it from the
     * statement.
     */
    static ResultSetMetaData metaData(
            ReentrantLock lock, BorrowedConnection borrowed, ResultSetMetaData metaData, ResultDecimals decimals) {
        return Proxies.of(ResultSetMetaData.class, new ProxyHandler(lock) {
            @Override
            @Nullable Object call(Object self, Method method, @Nullable Object[] args) throws Throwable {
                return borrowed.use(driver -> {
                    Object own = args.length == 1 && args[0] instanceof Integer column
                            ? describe(metaData, decimals, column, method.getName())
                            : null;
                    return own == null ? Proxies.invoke(metaData, method, args) : own;
                });
            }
        });
    }

    private static @Nullable Object describe(
            ResultSetMetaData metaData, ResultDecimals decimals, int column, String method) throws SQLException {
        TimeType time = decimals.time(column - 1);
        if (time == null && !decimals.has(column - 1)) {
            return null;
        }
        // For a calculated column, the driver names the type of the present value.
        String declared = method.equals("getColumnTypeName") ? metaData.getColumnTypeName(column) : "";
        return time == null
                ? JdbcDecimals.describe(decimals.scale(column - 1), method, declared)
                : JdbcTimes.describe(time, method, declared);
    }

    static <T> T forwarding(ReentrantLock lock, BorrowedConnection borrowed, Class<T> type, T target) {
        return Proxies.of(type, new ProxyHandler(lock) {
            @Override
            @Nullable Object call(Object self, Method method, @Nullable Object[] args) throws Throwable {
                return borrowed.use(driver -> Proxies.invoke(target, method, args));
            }
        });
    }
}
