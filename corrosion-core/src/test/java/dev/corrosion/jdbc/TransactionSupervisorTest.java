package dev.corrosion.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import dev.corrosion.broadcast.BroadcastEvent.Received;
import dev.corrosion.store.Database;
import dev.corrosion.store.DatabaseOptions;
import dev.corrosion.store.WriteTask;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.scheduler.Schedulers;

class TransactionSupervisorTest {

    @Test
    void callsOutlastSlowTrialsOfEndlessChanges(@TempDir Path directory) throws SQLException {
        SlowChanges changes = new SlowChanges();
        try (Database database =
                Database.open(directory.resolve("data.db"), DatabaseOptions.DEFAULTS, connection -> {})) {
            ReentrantLock calls = new ReentrantLock();
            BorrowedWriter transaction = new BorrowedWriter(
                    new SharedWriter(database, new NoRows(), changes, Schedulers.immediate()),
                    (body, timeout) -> database.write(new Turn(body), timeout),
                    TestNode.PATIENT,
                    BorrowedWriter.Mode.SUSPENDABLE,
                    calls);
            try {
                transaction.hold(Wait.upTo(Duration.ofMinutes(2)));
                for (int call = 0; call < 3; call++) {
                    changes.passing.acquireUninterruptibly();
                    calls.lock();
                    try {
                        transaction.hold(Wait.upTo(Duration.ofNanos(1)));
                    } finally {
                        calls.unlock();
                    }
                }
                assertThat(transaction.isOpen()).isTrue();
            } finally {
                changes.over = true;
                transaction.rollBack();
            }
        }
    }

    /** Always waiting. Each trial lasts until the test waits for the writer. */
    private static final class SlowChanges implements PriorityChanges, PriorityChanges.Received {

        private final Thread test = Thread.currentThread();
        private final Semaphore passing = new Semaphore(0);
        private volatile boolean over;

        @Override
        public boolean isWaiting() {
            return true;
        }

        @Override
        public Received received(Set<Object> tried) {
            return this;
        }

        @Override
        public List<Object> keys() {
            return List.of();
        }

        @Override
        public void rehearse(Connection connection) {}

        @Override
        public void advance() {
            passing.release();
            await().until(() ->
                    over || (passing.availablePermits() == 0 && test.getState() == Thread.State.TIMED_WAITING));
        }
    }

    private record Turn(TransactionRunner.Body body) implements WriteTask<Boolean> {

        @Override
        public Boolean run(Connection connection) throws SQLException {
            body.run(connection);
            return true;
        }

        @Override
        public boolean runsNext() {
            return body.runsNext();
        }
    }

    private static final class NoRows implements RunningTransaction, RunningTransaction.Draft {

        @Override
        public WriteResult write(Connection connection, List<Statement> statements, boolean traced) {
            throw new AssertionError("no statement is expected");
        }

        @Override
        public RepeatableFunctions functions() {
            return new RepeatableFunctions();
        }

        @Override
        public Draft draft(Connection connection, long maxBytes) {
            return this;
        }

        @Override
        public void noteRehearsal(Connection connection, BooleanSupplier succeeded) {}

        @Override
        public boolean hasSameValues(@Nullable Draft other) {
            return true;
        }

        @Override
        public @Nullable String findLostWrite(Connection connection, Replay replay) {
            return null;
        }
    }
}
