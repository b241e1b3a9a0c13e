package dev.corrosion.benchmarks.store;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.Synchronous;
import dev.corrosion.crdt.ChangePage;
import dev.corrosion.crdt.LocalTransaction;
import dev.corrosion.crdt.replica.Replica;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.Database;
import dev.corrosion.store.DatabaseOptions;
import dev.corrosion.store.WriteTask;
import dev.corrosion.store.sqlite.Statements;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** The part of a node that handles local writes until they are committed: queue, writer thread, and reading the changes to send. */
final class LocalNode implements AutoCloseable {

    /** Maximum size of the changes of a version that a node broadcasts. */
    private static final int MAX_SENT_BYTES = 64 * 1024;

    private final Replica replica = new Replica(() -> new ActorId(UUID.randomUUID()));
    private final Database database;

    LocalNode(Path file, Synchronous synchronous) {
        Duration timeout = CorrosionOptions.DEFAULT_TIMEOUT;
        database = Database.open(file, new DatabaseOptions(synchronous, timeout, timeout), replica);
        database.write(connection -> {
                    PlainSql.execute(connection, Subject.CREATE_TABLE);
                    replica.schema().adopt(connection, "services");
                    return true;
                })
                .join();
    }

    /** Returns a future that completes when the statement has been committed. */
    CompletableFuture<ChangePage> write(Statement statement) {
        WriteTask<ChangePage> task = connection -> {
            replica.recorder().begin(Subject.timestamp());
            Statements.execute(replica.statements(), statement, Statements.MAX_RETURNED_ROWS);
            LocalTransaction transaction = replica.recorder().finish();
            return replica.recorder().changes(transaction, MAX_SENT_BYTES);
        };
        return database.write(task);
    }

    @Override
    public void close() {
        database.close();
    }
}
