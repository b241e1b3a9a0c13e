package dev.corrosion.node.runtime;

import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.Database;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;

/**
 * Has the database check its disk each second. It also writes periodically while the disk refuses writes: otherwise nobody might
 * write, and the recovery would go unnoticed.
 */
public final class DiskProbe implements AutoCloseable {

    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final int CHECKS_PER_WRITE = 5;

    private final Runnable stop;
    private long checks;

    /** Starts the probe. */
    @SuppressWarnings("FutureReturnValueIgnored") // the database records the outcome
    public DiskProbe(Host host, Database database) {
        this.stop = host.every("disk", INTERVAL, () -> {
            database.checkDisk();
            if (++checks % CHECKS_PER_WRITE == 0 && database.diskError().isPresent() && !database.isStalled()) {
                database.maintain(DiskProbe::write);
            }
        });
    }

    /** Needs new pages, and leaves the rows as they were. SQLite would not write a value that is unchanged. */
    private static boolean write(Connection connection) throws SQLException {
        PlainSql.execute(connection, "REPLACE INTO __corrosion_meta VALUES ('probe', zeroblob(32768))");
        PlainSql.execute(connection, "DELETE FROM __corrosion_meta WHERE name = 'probe'");
        return true;
    }

    @Override
    public void close() {
        stop.run();
    }
}
