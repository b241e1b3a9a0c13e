package dev.corrosion.node;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.internal.CallOrigin;
import dev.corrosion.node.antientropy.DataGate;
import dev.corrosion.store.ReadTask;
import dev.corrosion.store.sqlite.Statements;
import java.util.List;
import java.util.function.Consumer;
import reactor.core.publisher.Flux;

/** Runs the queries of a node when it has the data. */
final class NodeQueries {

    private final NodeParts parts;
    private final DataGate gate;
    private final Runnable requireOpen;

    NodeQueries(NodeParts parts, Runnable requireOpen) {
        this.parts = parts;
        this.gate = parts.antiEntropy().progress().gate();
        this.requireOpen = requireOpen;
    }

    List<Row> query(CallOrigin origin, Statement statement) {
        requireOpen.run();
        boolean traced = beforeRead(origin);
        ReadTask.Single<List<Row>> read =
                connection -> Statements.query(connection, statement, Integer.MAX_VALUE, traced);
        return parts.context().database().read(read);
    }

    void forEachRow(CallOrigin origin, Statement statement, Consumer<Row> action) {
        requireOpen.run();
        boolean traced = beforeRead(origin);
        ReadTask.Single<Boolean> read = connection -> {
            Statements.forEachRow(connection, statement, traced, action);
            return true;
        };
        parts.context().database().read(read);
    }

    /** Returns whether the statement is one of the application. */
    private boolean beforeRead(CallOrigin origin) {
        gate.pass(origin);
        parts.replication().beforeRead();
        return origin == CallOrigin.APPLICATION;
    }

    Flux<SubscriptionEvent> subscribe(CallOrigin origin, Statement statement, SubscriptionOptions options) {
        return gate.delay(
                origin,
                parts.replication()
                        .acknowledgements()
                        .after(options.after(), parts.subscriptions().subscribe(statement, options)));
    }

    Flux<List<Row>> live(CallOrigin origin, Statement statement) {
        return gate.delay(origin, parts.subscriptions().live(statement));
    }
}
