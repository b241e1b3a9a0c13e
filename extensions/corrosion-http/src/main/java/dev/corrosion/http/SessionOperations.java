package dev.corrosion.http;

import dev.corrosion.AcknowledgedWrite;
import dev.corrosion.ActorId;
import dev.corrosion.Corrosion;
import dev.corrosion.NodeStatus;
import dev.corrosion.Operations;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.client.protocol.Operation;
import dev.corrosion.internal.MemberQuery;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.SpooledRows;
import dev.corrosion.internal.access.ApplicationWrites;
import dev.corrosion.internal.access.Caller;
import dev.corrosion.internal.access.ReadAccess;
import dev.corrosion.internal.access.Scope;
import dev.corrosion.internal.access.WriteAccess;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Executes operations of clients on the node, with the permissions of the client. */
final class SessionOperations {

    private static final long MAX_ROW_BYTES = 32 << 20;

    private final SpooledRows.Room room = new SpooledRows.Room(0, 0, MAX_ROW_BYTES);
    private final AtomicReference<Map<ActorId, Long>> sharedVersions = new AtomicReference<>(Map.of());
    private final Corrosion corrosion;
    private final ReadAccess reading;
    private final Workers workers;
    private final Function<List<Statement>, Workers> writers;
    private final BackupStream backups;
    private final Flux<Operation.PortList> refusedPorts;

    SessionOperations(
            Corrosion corrosion,
            ReadAccess reading,
            Workers workers,
            Function<List<Statement>, Workers> writers,
            Flux<Operation.PortList> refusedPorts) {
        this.refusedPorts = refusedPorts;
        this.writers = writers;
        this.corrosion = corrosion;
        this.reading = reading;
        this.workers = workers;
        this.backups = new BackupStream(corrosion);
    }

    Flux<?> execute(Caller caller, Operation operation) {
        if (operation instanceof Operation.Query query) {
            Optional<MemberQuery> members = MemberQuery.sentAs(query.statement());
            if (members.isPresent()) {
                return call(() -> {
                    reading.require(caller, query.statement());
                    return new Operation.Rows(members.get().read(corrosion));
                });
            }
            return Flux.using(
                    () -> new SpooledRows(room),
                    rows -> workers.call(() -> {
                                reading.requireRowsOrColumns(caller, query.statement());
                                NodeInternals.of(corrosion).spool(query.statement(), rows);
                                return rows;
                            })
                            .flatMapMany(this::parts),
                    SpooledRows::close);
        } else if (operation instanceof Operation.Write write) {
            return write.wanted() == null
                    ? writers.apply(write.statements())
                            .call(() -> write(caller, write))
                            .flux()
                    : callForLong(() -> write(caller, write));
        } else if (operation instanceof Operation.Await wait) {
            return Flux.defer(() -> await(caller, wait));
        } else if (operation instanceof Operation.Unapplied) {
            return Flux.defer(() -> {
                caller.require(Scope.READ);
                return Mono.fromFuture(NodeInternals.of(corrosion).unapplied()).map(Operation.Versions::new);
            });
        } else if (operation instanceof Operation.Tables count) {
            return call(() -> {
                        caller.require(Scope.READ);
                        requireAllTables(caller);
                        return count.name() == null
                                ? corrosion.operations().tables()
                                : corrosion.operations().table(count.name()).stream()
                                        .toList();
                    })
                    .flatMapIterable(tables -> tables);
        } else if (operation instanceof Operation.Subscribe subscribe) {
            return endless(() -> {
                reading.require(caller, subscribe.statement());
                return corrosion.subscribe(subscribe.statement(), subscribe.options());
            });
        } else if (operation instanceof Operation.Live live) {
            return endless(() -> {
                reading.require(caller, live.statement());
                return withVersions(MemberQuery.sentAs(live.statement())
                        .map(members -> members.live(corrosion))
                        .orElseGet(() -> corrosion.live(live.statement())));
            });
        } else if (operation instanceof Operation.Updates updates) {
            return Flux.defer(
                    () -> { // on this thread, so that it reports the client's next transaction
                        caller.require(Scope.READ, updates.table());
                        return corrosion
                                .updates(updates.table())
                                .concatWith(Flux.error(UnfinishedStreamException::new));
                    });
        } else if (operation instanceof Operation.Members) {
            return endless(() -> {
                caller.require(Scope.READ);
                return corrosion.members().map(Operation.MemberList::new);
            });
        } else if (operation instanceof Operation.States) {
            return endless(() -> {
                caller.require(Scope.READ);
                return corrosion.syncStates();
            });
        } else if (operation instanceof Operation.RefusedPorts) {
            return endless(() -> {
                caller.require(Scope.READ, "services");
                return refusedPorts;
            });
        } else if (operation instanceof Operation.Backup) {
            return Flux.defer(() -> {
                caller.require(Scope.READ);
                requireAllTables(caller);
                return backups.open();
            });
        }
        return call(() -> single(caller, operation));
    }

    /** Tells the client what its next agent must have, so that the results do not go back in time. */
    private Flux<Operation.Rows> withVersions(Flux<List<Row>> results) {
        AtomicReference<Map<ActorId, Long>> sent = new AtomicReference<>(Map.of());
        return results.map(rows -> {
            Map<ActorId, Long> applied = corrosion.operations().appliedVersions();
            Map<ActorId, Long> now = sharedVersions.updateAndGet(shared -> shared.equals(applied) ? shared : applied);
            Map<ActorId, Long> changed = new HashMap<>(now);
            sent.getAndSet(now).forEach(changed::remove);
            return new Operation.Rows(rows, changed);
        });
    }

    /** Runs a task that may block. */
    private <T> Flux<T> call(Callable<T> task) {
        return workers.call(task).flux();
    }

    /** An application waits once for each request with a position, so a node's waits take no thread. */
    private Flux<Void> await(Caller caller, Operation.Await wait) {
        if (!caller.has(Scope.WRITE)) { // a writer waits for its own transactions
            caller.require(Scope.READ);
        }
        return Mono.fromFuture(NodeInternals.of(corrosion).awaited(wait.actorId(), wait.version(), wait.timeout()))
                .flux();
    }

    /** Runs a task that waits for other nodes, and must not occupy a thread for the database. */
    private static <T> Flux<T> callForLong(Callable<@Nullable T> task) {
        return Mono.<T>fromCallable(task)
                .subscribeOn(Schedulers.boundedElastic())
                .flux();
    }

    /** Subscribes on a thread that may block, since subscribing reads the database. Fails if the node stops. */
    private <T> Flux<T> endless(Supplier<Flux<T>> events) {
        return Flux.defer(() -> events.get().concatWith(Flux.error(UnfinishedStreamException::new)))
                .subscribeOn(workers.scheduler(), false);
    }

    /** Refuses clients that are restricted to some tables, since the answer mentions others. */
    private static void requireAllTables(Caller caller) {
        if (caller.isLimited()) {
            throw caller.refusal(
                    " is restricted to some tables, which does not permit it to read the status of the node");
        }
    }

    private Flux<Operation.Rows> parts(SpooledRows rows) {
        Flux<Operation.Rows> parts = Flux.<Operation.Rows>generate(sink -> sink.next(new Operation.Rows(rows.next())))
                .takeWhile(part -> !part.rows().isEmpty());
        return rows.isInMemory() ? parts : parts.subscribeOn(workers.scheduler());
    }

    private AcknowledgedWrite write(Caller caller, Operation.Write write) {
        caller.require(Scope.WRITE);
        write.statements().forEach(statement -> WriteAccess.requireWithResult(caller, statement));
        Statement[] statements =
                ApplicationWrites.mark(caller, write.statements()).toArray(Statement[]::new);
        return write.wanted() == null
                ? new AcknowledgedWrite(corrosion.write(statements), true, List.of(), List.of())
                : corrosion.write(write.wanted(), statements);
    }

    private Object single(Caller caller, Operation operation) {
        caller.require(Scope.READ);
        if (operation instanceof Operation.Status) {
            if (caller.isOtherUser()) { // registration needs the node's identity and members
                return withoutSubscriptions(corrosion.status());
            }
            requireAllTables(caller);
            return corrosion.status();
        } else if (operation instanceof Operation.Explain explain) {
            reading.require(caller, explain.statement());
            return corrosion.explain(explain.statement());
        } else if (operation instanceof Operation.FindSubscription find) {
            Optional<Statement> query = corrosion.subscription(find.subscription());
            query.ifPresent(found -> reading.require(caller, found)); // it can have values of rows
            return new Operation.FoundSubscription(query);
        } else if (operation instanceof Operation.Command command) {
            caller.requireOperator();
            requireAllTables(caller);
            return run(corrosion.operations(), command);
        }
        throw new IllegalArgumentException("unknown operation " + operation);
    }

    /** The SQL of a subscription can have values of rows. */
    private static NodeStatus withoutSubscriptions(NodeStatus all) {
        return new NodeStatus(
                all.actorId(),
                all.name(),
                all.address(),
                all.startedAt(),
                all.database(),
                all.databaseBytes(),
                all.security(),
                all.members(),
                all.tables(),
                all.versions(),
                List.of(),
                all.counters(),
                all.problems(),
                all.warnings(),
                all.verifications(),
                all.activity(),
                all.certificates(),
                all.software());
    }

    private static Operations.Started run(Operations operations, Operation.Command command) {
        return switch (command.kind()) {
            case REJOIN -> operations.rejoin();
            case SNAPSHOT -> operations.snapshot(command.member());
            case VERIFY -> operations.verify(command.member());
            case COLLECT -> operations.collect();
        };
    }
}
