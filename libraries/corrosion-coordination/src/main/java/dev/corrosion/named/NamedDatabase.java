package dev.corrosion.named;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import dev.corrosion.internal.CallOrigin;
import dev.corrosion.internal.ModuleSql;
import dev.corrosion.internal.NodeInternals;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.util.retry.Retry;

/**
 * A named database as one process has configured it.
 *
 * @param global global node of the process
 * @param forgotten IDs of holders whose data is lost for good
 * @param patience time that each wait may take, without that in which data is being copied
 * @param failsAlone whether the start fails if the global node has not caught up with its cluster by then, unless it is its only seed node
 * @param scheduler supplies the time, and threads that may read from a database
 */
public record NamedDatabase(
        String name,
        Corrosion global,
        ExistingTables existingTables,
        List<String> forgotten,
        Duration patience,
        boolean failsAlone,
        Scheduler scheduler,
        RandomGenerator random) {

    private static final Duration RETRY = Duration.ofSeconds(5);

    /** Submits a transaction at once, and completes on the scheduler. */
    Mono<Void> write(Corrosion node, List<Statement> statements) {
        CompletableFuture<WriteResult> submitted = NodeInternals.of(node).submit(CallOrigin.MODULE, statements);
        if (submitted == null) {
            ModuleSql.write(node, statements.toArray(Statement[]::new));
            return Mono.empty();
        }
        return Mono.fromFuture(submitted, true).publishOn(scheduler).then();
    }

    Retry forEver() {
        return Retry.from(failures -> failures.concatMap(failure -> Mono.delay(RETRY, scheduler)));
    }

    NamedDatabaseException refusal(String problem, String action) {
        return new NamedDatabaseException(name, problem, action);
    }
}
