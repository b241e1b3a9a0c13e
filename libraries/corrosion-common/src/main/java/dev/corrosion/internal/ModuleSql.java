package dev.corrosion.internal;

import dev.corrosion.AcknowledgedWrite;
import dev.corrosion.Acknowledgement;
import dev.corrosion.Corrosion;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.WriteResult;
import java.util.List;
import java.util.function.Consumer;
import reactor.core.publisher.Flux;

/** Gives statements to a node as those of a {@link CallOrigin#MODULE}. */
public final class ModuleSql {

    private ModuleSql() {}

    public static List<Row> query(Corrosion corrosion, Statement statement) {
        return NodeInternals.of(corrosion).query(CallOrigin.MODULE, statement);
    }

    public static void forEachRow(Corrosion corrosion, Statement statement, Consumer<Row> action) {
        NodeInternals.of(corrosion).forEachRow(CallOrigin.MODULE, statement, action);
    }

    public static Flux<List<Row>> live(Corrosion corrosion, Statement statement) {
        return NodeInternals.of(corrosion).live(CallOrigin.MODULE, statement);
    }

    public static Flux<SubscriptionEvent> subscribe(
            Corrosion corrosion, Statement statement, SubscriptionOptions options) {
        return NodeInternals.of(corrosion).subscribe(CallOrigin.MODULE, statement, options);
    }

    public static WriteResult write(Corrosion corrosion, Statement... statements) {
        return NodeInternals.of(corrosion).write(CallOrigin.MODULE, statements);
    }

    public static AcknowledgedWrite write(Corrosion corrosion, Acknowledgement wanted, Statement... statements) {
        return NodeInternals.of(corrosion).write(CallOrigin.MODULE, wanted, statements);
    }
}
