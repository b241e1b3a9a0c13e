package dev.corrosion.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.DataSourceOptions;
import dev.corrosion.internal.Pool;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CopyOnWriteArraySet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.scheduler.Scheduler;

/** Races between borrowing, revoking and closing leave no connection open. */
class JdbcReaderPoolTest {

    private static final DataSourceOptions OPTIONS = DataSourceOptions.defaults();

    private final Scheduler timer = Pool.scheduler("test", 1);
    private final List<Connection> opened = new ArrayList<>();
    private final String url;

    JdbcReaderPoolTest(@TempDir Path directory) {
        url = "jdbc:sqlite:" + directory.resolve("x.db");
    }

    @AfterEach
    void stop() {
        timer.dispose();
    }

    private Connection open() {
        try {
            Connection connection = DriverManager.getConnection(url);
            opened.add(connection);
            return connection;
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private void assertThatAllAreClosed() throws SQLException {
        assertThat(opened).hasSize(1);
        assertThat(opened.get(0).isClosed()).isTrue();
    }

    @Test
    void returnsReadersRevokedWhileTheyAreBorrowed() throws SQLException {
        Set<BorrowedReader> lent = new CopyOnWriteArraySet<>() {
            private static final long serialVersionUID = 1;

            @Override
            public boolean add(BorrowedReader lease) {
                boolean added = super.add(lease);
                lease.revoke(() -> SqlExceptions.rolledBack("in the way"));
                return added;
            }
        };
        JdbcReaderPool readers = new JdbcReaderPool(this::open, timer, new ConcurrentLinkedDeque<>(), lent);
        for (int i = 0; i < 2 * JdbcReaderPool.MAX_READERS; i++) {
            BorrowedConnection lease = readers.borrow(true, List.of(), OPTIONS);
            assertThatThrownBy(() -> lease.use(Connection::getSchema))
                    .isInstanceOf(SQLTransactionRollbackException.class);
        }
        readers.close();
        assertThatAllAreClosed();
    }

    @Test
    void closesReadersReturnedDuringClose() throws SQLException {
        CompletableFuture<JdbcReaderPool> readers = new CompletableFuture<>();
        Deque<Connection> idle = new ConcurrentLinkedDeque<>() {
            private static final long serialVersionUID = 1;

            @Override
            public void addFirst(Connection connection) {
                readers.join().close();
                super.addFirst(connection);
            }
        };
        readers.complete(new JdbcReaderPool(this::open, timer, idle, new CopyOnWriteArraySet<>()));
        readers.join().borrow(false, List.of(), OPTIONS).rollBack();
        assertThatAllAreClosed();
    }
}
