package dev.corrosion.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.sqlite.ConnectionFactory;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.test.scheduler.VirtualTimeScheduler;

class IdleReadersTest {

    private static final Duration LONG = Duration.ofHours(1);

    private final VirtualTimeScheduler timer = VirtualTimeScheduler.create();
    private final List<Connection> opened = new CopyOnWriteArrayList<>();
    private final IdleReaders<Connection> readers =
            new IdleReaders<>(this::open, c -> c, timer, new ArrayDeque<>(), LONG);
    private int objects;

    private Connection open() {
        Connection connection = ConnectionFactory.openInMemory();
        opened.add(connection);
        try {
            PlainSql.execute(connection, List.of("CREATE TABLE t (a)", "PRAGMA writable_schema = ON"));
            PlainSql.update(
                    connection,
                    "WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ?)"
                            + " INSERT INTO sqlite_schema SELECT 'view', i, i, 0, '' FROM n",
                    objects);
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
        return connection;
    }

    @AfterEach
    void close() throws SQLException {
        for (Connection connection : opened) {
            connection.close();
        }
    }

    private List<Connection> take(int count) throws SQLException {
        List<Connection> taken = new ArrayList<>();
        while (taken.size() < count) {
            taken.add(readers.take(LONG));
        }
        return taken;
    }

    private int stillOpen() throws SQLException {
        int count = 0;
        for (Connection connection : opened) {
            count += connection.isClosed() ? 0 : 1;
        }
        return count;
    }

    @Test
    void closesConnectionsThatStayIdleExceptForOne() throws SQLException {
        take(10).forEach(readers::put);
        timer.advanceTimeBy(IdleReaders.IDLE);
        take(3).forEach(readers::put);

        timer.advanceTimeBy(IdleReaders.IDLE);
        assertThat(stillOpen()).isEqualTo(3);
        timer.advanceTimeBy(IdleReaders.IDLE.multipliedBy(5));
        assertThat(stillOpen()).isOne();
        readers.close();
        assertThat(stillOpen()).isZero();
    }

    @Test
    void passesConnectionOfLargeSchemaToWaitingRead() throws Exception {
        objects = 8000;
        List<Connection> taken = take(4);
        FutureTask<Connection> fifth = new FutureTask<>(() -> readers.take(LONG));
        Thread thread = new Thread(fifth);
        thread.start();
        await().until(() -> thread.getState() == Thread.State.TIMED_WAITING || fifth.isDone());

        readers.put(taken.get(0));

        assertThat(fifth.get()).isSameAs(taken.get(0));
    }

    @Test
    void opensConnectionOfLargeSchemaIfNoneReturns() throws SQLException {
        objects = 8000;
        List<Connection> taken = take(4);

        assertThat(readers.take(Duration.ofMillis(2))).isNotIn(taken);
    }
}
