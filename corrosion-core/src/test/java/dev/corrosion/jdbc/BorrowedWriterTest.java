package dev.corrosion.jdbc;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.corrosion.DataSourceOptions;
import dev.corrosion.store.Database;
import dev.corrosion.store.DatabaseOptions;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.scheduler.Schedulers;

class BorrowedWriterTest {

    @Test
    void borrowerThatIsPausedBeyondItsTimeoutGetsTheReason(@TempDir Path directory) throws SQLException {
        DataSourceOptions hasty = TestNode.PATIENT.withIdleTimeout(Duration.ofMillis(1));
        CompletableFuture<?> outcome = new CompletableFuture<>();
        AtomicReference<Throwable> failure = new AtomicReference<>();
        try (Database database = Database.open(directory.resolve("x.db"), DatabaseOptions.DEFAULTS, connection -> {});
                Connection writer = DriverManager.getConnection("jdbc:sqlite::memory:")) {
            // The connection is granted and revoked before the borrower continues. The rollback ends later.
            TransactionRunner runner = (body, timeout) -> {
                failure.set(catchThrowable(() -> body.run(writer)));
                return outcome;
            };
            BorrowedWriter borrowed = new BorrowedWriter(
                    new SharedWriter(database, TestNode.NEVER_RUNNING, TestNode.NO_PRIORITY, Schedulers.immediate()),
                    runner,
                    hasty,
                    BorrowedWriter.Mode.REMOTE,
                    new ReentrantLock());
            borrowed.hold(Wait.upTo(hasty.waitTimeout()));
            outcome.completeExceptionally(failure.get());

            assertThatThrownBy(borrowed::commit)
                    .isInstanceOf(SQLTransactionRollbackException.class)
                    .hasMessageContaining("idleTimeout");
            assertThatCode(borrowed::rollBack).doesNotThrowAnyException();
        }
    }
}
