package dev.corrosion.store.sqlite;

import dev.corrosion.sql.SqliteMessages;
import java.sql.SQLException;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/** Explains errors of SQLite, without the text that the driver adds. */
public final class SqlErrors {

    /** Primary result codes of SQLite. */
    public static final int TOO_BIG = 18;

    public static final int CONSTRAINT = 19;
    public static final int MISMATCH = 20;
    private static final int GENERIC = 1;
    private static final int LOCKED = 6;
    private static final int MISUSE = 21;
    private static final int NO_MEMORY_LEFT = 7;
    static final int READ_ONLY = 8;
    public static final int IO_ERROR = 10;
    static final int CORRUPT = 11;
    public static final int FULL = 13;
    private static final int CANNOT_OPEN = 14;
    public static final int NOT_A_DATABASE = 26;

    /** Reported by a virtual table about its own content, such as a full-text index with wrong values. */
    private static final int CORRUPT_VIRTUAL_TABLE = CORRUPT | 1 << 8;

    /** The shared memory of the WAL could not grow. SQLite reports an I/O error, even if the disk is full. */
    private static final int NO_SHARED_MEMORY = IO_ERROR | 19 << 8;

    /**
     * I/O errors that do not affect the database files and their disk: a lock that was not available, no memory, no
     * directory for temporary files, a temporary file that could not be deleted.
     */
    private static final Set<SQLiteErrorCode> UNRELATED_TO_FILES = EnumSet.of(
            SQLiteErrorCode.SQLITE_IOERR_SHMSIZE,
            SQLiteErrorCode.SQLITE_IOERR_GETTEMPPATH,
            SQLiteErrorCode.SQLITE_IOERR_CONVPATH,
            SQLiteErrorCode.SQLITE_IOERR_NOMEM,
            SQLiteErrorCode.SQLITE_IOERR_SHMMAP,
            SQLiteErrorCode.SQLITE_IOERR_MMAP,
            SQLiteErrorCode.SQLITE_IOERR_BLOCKED,
            SQLiteErrorCode.SQLITE_IOERR_LOCK,
            SQLiteErrorCode.SQLITE_IOERR_RDLOCK,
            SQLiteErrorCode.SQLITE_IOERR_UNLOCK,
            SQLiteErrorCode.SQLITE_IOERR_CHECKRESERVEDLOCK,
            SQLiteErrorCode.SQLITE_IOERR_SHMLOCK,
            SQLiteErrorCode.SQLITE_IOERR_ACCESS,
            SQLiteErrorCode.SQLITE_IOERR_DELETE,
            SQLiteErrorCode.SQLITE_IOERR_DELETE_NOENT);

    private static final Set<SQLiteErrorCode> FAILED_READS = EnumSet.of(
            SQLiteErrorCode.SQLITE_IOERR_READ,
            SQLiteErrorCode.SQLITE_IOERR_CORRUPTFS,
            SQLiteErrorCode.SQLITE_IOERR_FSTAT);

    private static final String NO_MEMORY =
            ". SQLite could not allocate memory, which it does outside the Java heap; give the process more memory,"
                    + " or read and write less at once";

    private static final String NO_PLACE = ". SQLite found no directory for its temporary files: set the environment"
            + " variable SQLITE_TMPDIR to a writable one, and restart the node";

    /** Advice for a failed disk. */
    public static final String DISK_FAILED =
            ". The disk or its file system failed; see the log of the operating system,"
                    + " and restart the node when the disk works again";

    /**
     * Advice for a database that cannot be used any more. It spares the rest of the data directory, where a named database may have
     * its only copy.
     */
    public static final String START_ANEW =
            "move the database file away, with every other file whose name begins like it."
                    + " The node then copies all data from its peers; if it has none, restore a backup first";

    /** Maximum number of causes to search. */
    private static final int MAX_CAUSES = 16;

    private SqlErrors() {}

    /** Returns the primary result code. */
    public static int code(SQLException e) {
        return e.getErrorCode() & 0xff;
    }

    /**
     * Returns whether a valid statement has failed for the values of a row: for a constraint, a type, its size, or a function in a
     * CHECK, generated column or index, which SQLite reports as a generic error.
     */
    public static boolean isCausedByRow(SQLException e) {
        int code = code(e);
        return code == CONSTRAINT || code == MISMATCH || code == TOO_BIG || code == GENERIC;
    }

    /** Returns whether SQLite has refused a statement, whatever the state of the disk and the memory. */
    public static boolean isCausedByStatement(SQLException e) {
        return isCausedByRow(e) || code(e) == LOCKED || code(e) == MISUSE;
    }

    /** Returns whether reading a damaged file has failed for what it contains or lacks, so that another attempt would not help. */
    public static boolean isCausedByContent(SQLException e) {
        return isDamage(e) || isCausedByRow(e) || code(e) == READ_ONLY; // a missing entry would have to be written
    }

    /** Returns the error for damage that SQLite cannot notice. */
    public static SQLException damage(String reason) {
        return new SQLException(reason, null, CORRUPT);
    }

    /** Returns the level for a failed write that is repeated. A disk that refuses writes is logged once, by the database. */
    public static Level levelOf(Throwable failure, Level usual) {
        return diskRefusal(failure) == null ? usual : Level.DEBUG;
    }

    /** Returns the message of SQLite. */
    public static String reason(SQLException e) {
        return SqliteMessages.reason(e);
    }

    /** Returns the message of SQLite among the causes of a failure, or else the failure as text. */
    public static String reasonIn(Throwable failure) {
        SQLException sql = cause(failure, any -> true);
        return sql == null ? failure.toString() : reason(sql);
    }

    /** Returns the message of SQLite, with advice if the statement is not the cause. */
    public static String explain(SQLException e) {
        String advice =
                switch (extendedCode(e) == NO_SHARED_MEMORY ? FULL : code(e)) {
                    case FULL ->
                        ". The disk is full for the database, its WAL or SQLite's temporary files (in"
                                + " SQLITE_TMPDIR, otherwise in /var/tmp or /tmp): make room on the disk. A node that"
                                + " is running then recovers without a restart";
                    case IO_ERROR -> isUnrelatedToFiles(e) || isFailedRead(e) ? adviceIfUnrelated(e) : DISK_FAILED;
                    case NO_MEMORY_LEFT -> NO_MEMORY;
                    case CANNOT_OPEN ->
                        ". A database file or a temporary file cannot be opened: check the permissions, the"
                                + " directory for temporary files (SQLITE_TMPDIR) and the limit of open files"
                                + " (ulimit -n)";
                    case CORRUPT, NOT_A_DATABASE ->
                        ". The database file is damaged, or the disk has failed a read; the status of the node says which";
                    case READ_ONLY ->
                        ". The database file or its directory is not writable: check the permissions and the mount"
                                + " options";
                    case TOO_BIG ->
                        ". A row of a replicated table, with its key, is limited to " + SizeLimits.MAX_VALUE_BYTES
                                + " bytes, since it must fit into one message: store large values elsewhere, or"
                                + " split them. The limit for a value that a query computes grows with the heap (-Xmx)";
                    default -> "";
                };
        return SqliteMessages.withRemedy(reason(e)) + advice;
    }

    /** Returns whether the file or its disk is no longer reliable, so that nothing more may be written. */
    public static boolean isFatal(Throwable e) {
        return cause(e, sql -> isDamage(sql) || (code(sql) == IO_ERROR && !isUnrelatedToFiles(sql))) != null;
    }

    private static boolean isUnrelatedToFiles(SQLException e) {
        return e instanceof SQLiteException known && UNRELATED_TO_FILES.contains(known.getResultCode());
    }

    private static String adviceIfUnrelated(SQLException e) {
        return switch (((SQLiteException) e).getResultCode()) {
            case SQLITE_IOERR_GETTEMPPATH -> NO_PLACE;
            case SQLITE_IOERR_NOMEM, SQLITE_IOERR_SHMMAP, SQLITE_IOERR_MMAP -> NO_MEMORY;
            default -> ". Try again; no restart is needed";
        };
    }

    /**
     * Returns the error which says that the disk is full or read-only, whatever is written; null if the cause is
     * another one.
     */
    public static @Nullable SQLException diskRefusal(Throwable e) {
        return cause(e, sql -> code(sql) == FULL || code(sql) == READ_ONLY || extendedCode(sql) == NO_SHARED_MEMORY);
    }

    /** Returns whether the error says that the file is damaged or not a database. */
    public static boolean isDamaged(Throwable e) {
        return cause(e, SqlErrors::isDamage) != null;
    }

    /** Returns whether a read has failed, or has returned something wrong. SQLite does not always tell these apart. */
    public static boolean isBadRead(Throwable e) {
        return cause(e, sql -> isDamage(sql) || isFailedRead(sql)) != null;
    }

    private static boolean isFailedRead(SQLException e) {
        return e instanceof SQLiteException known && FAILED_READS.contains(known.getResultCode());
    }

    private static @Nullable SQLException cause(Throwable e, Predicate<SQLException> wanted) {
        Throwable cause = e;
        for (int i = 0; i < MAX_CAUSES && cause != null; i++) {
            if (cause instanceof SQLException sql && wanted.test(sql)) {
                return sql;
            }
            cause = cause.getCause();
        }
        return null;
    }

    private static boolean isDamage(SQLException e) {
        int code = code(e);
        boolean isCut = extendedCode(e) == SQLiteErrorCode.SQLITE_IOERR_SHORT_READ.code;
        return (code == CORRUPT && extendedCode(e) != CORRUPT_VIRTUAL_TABLE) || code == NOT_A_DATABASE || isCut;
    }

    private static int extendedCode(SQLException e) {
        return e instanceof SQLiteException known ? known.getResultCode().code : e.getErrorCode();
    }
}
