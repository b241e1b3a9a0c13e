package dev.corrosion.internal;

import dev.corrosion.AcknowledgedWrite;
import dev.corrosion.Acknowledgement;
import dev.corrosion.Backup;
import dev.corrosion.BackupProgress;
import dev.corrosion.Corrosion;
import dev.corrosion.DataSourceOptions;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.WriteResult;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import javax.sql.DataSource;
import reactor.core.publisher.Flux;

/** A node in this process, or Spring's bean for it. Its public methods are the internal ones for a {@link CallOrigin#APPLICATION}. */
public interface LocalCorrosion extends Corrosion, NodeInternals {

    @Override
    default boolean isLocal() {
        return true;
    }

    @Override
    default Optional<AgentSession> agent() {
        return Optional.empty();
    }

    @Override
    default WriteResult write(Statement... statements) {
        return write(CallOrigin.APPLICATION, statements);
    }

    @Override
    default AcknowledgedWrite write(Acknowledgement wanted, Statement... statements) {
        return write(CallOrigin.APPLICATION, wanted, statements);
    }

    @Override
    default List<Row> query(Statement statement) {
        return query(CallOrigin.APPLICATION, statement);
    }

    @Override
    default void forEachRow(Statement statement, Consumer<Row> action) {
        forEachRow(CallOrigin.APPLICATION, statement, action);
    }

    @Override
    default Flux<SubscriptionEvent> subscribe(Statement statement, SubscriptionOptions options) {
        return subscribe(CallOrigin.APPLICATION, statement, options);
    }

    @Override
    default Flux<List<Row>> live(Statement statement) {
        return live(CallOrigin.APPLICATION, statement);
    }

    @Override
    default DataSource dataSource(DataSourceOptions options) {
        DataSource source = serverDataSource(options);
        TransactionHook.acquire(this);
        return source;
    }

    @Override
    default Backup backup(Path target) {
        return backup(target, BackupProgress.NONE);
    }
}
