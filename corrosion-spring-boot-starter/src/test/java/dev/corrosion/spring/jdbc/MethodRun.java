package dev.corrosion.spring.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Acknowledgement;
import dev.corrosion.Statement;
import dev.corrosion.spring.ConstraintViolationException;
import dev.corrosion.spring.jdbc.GeneratedMethod.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullUnmarked;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Runs a generated method beside a model of what must be stored. Its threads run one at a time. */
@NullUnmarked
final class MethodRun {

    private static final Acknowledgement BRIEFLY = Acknowledgement.byNodes(1).within(Duration.ofMillis(1));
    private static final Mono<Long> DELAY = Mono.delay(Duration.ofMillis(1));
    private static final String ROWS = "SELECT id FROM t WHERE id LIKE 'method %' ORDER BY id";

    /** The exception that a generated method throws. */
    private static final class Planned extends RuntimeException {}

    /** Writes that are stored together. */
    private static final class Writes {
        final Set<String> rows = new TreeSet<>();
        int increments;
        int counts;

        void add(Writes more) {
            rows.addAll(more.rows);
            increments += more.increments;
            counts += more.counts;
        }
    }

    /** An open transaction, with one level for itself and one for each savepoint. */
    private static final class Open {
        final Thread thread = Thread.currentThread();
        final List<Writes> levels = new ArrayList<>(List.of(new Writes()));
        boolean usesTemplate;
        boolean hasReadRows;
        boolean hasReadCount;

        /** Another write has changed what the transaction has read, so it must not go on. */
        boolean outdated;

        boolean mayFail;

        /** Payments of other methods when the transaction took the lock; null before. */
        Integer payments;

        Writes pending() {
            Writes all = new Writes();
            levels.forEach(all::add);
            return all;
        }
    }

    /** Where a step runs; both are null outside a transaction. */
    private record Scope(Open open, TransactionStatus status) {
        static final Scope NONE = new Scope(null, null);
    }

    private final OracleNode node;
    private final boolean contended;
    private final Writes stored = new Writes();
    private final List<Open> open = new ArrayList<>();
    private final List<CompletableFuture<?>> background = new ArrayList<>();
    private boolean mayTimeOut;
    private int rows;
    private boolean conflicted;

    /** @param contended whether other writers are at work */
    MethodRun(OracleNode node, boolean contended) {
        this.node = node;
        this.contended = contended;
    }

    /** Runs the method, checks its rows, and returns whether a transaction has failed by a conflict. */
    boolean run(List<Step> method) {
        mayTimeOut = GeneratedMethod.awaitsOtherThread(method);
        catching(() -> transaction(method));
        background.forEach(CompletableFuture::join);
        assertThat(node.committed(ROWS)).containsExactlyElementsOf(stored.rows);
        assertThat(node.committed("SELECT id FROM t WHERE id LIKE 'background %'"))
                .hasSameSizeAs(background);
        return conflicted;
    }

    int increments() {
        return stored.increments;
    }

    int counts() {
        return stored.counts;
    }

    private void catching(Runnable work) {
        try {
            work.run();
        } catch (Planned e) {
            // The method goes on.
        } catch (ConcurrencyFailureException e) {
            conflicted = true;
        }
    }

    private void transaction(List<Step> body) {
        Open begun = new Open();
        open.add(begun);
        try {
            boolean committed = mayConflict(() -> within(
                    TransactionDefinition.PROPAGATION_REQUIRES_NEW, status -> steps(body, new Scope(begun, status))));
            if (committed) {
                Writes pending = begun.pending();
                assertThat(begun.outdated && !pending.rows.isEmpty())
                        .as("a transaction with an outdated read has committed")
                        .isFalse();
                open.remove(begun);
                store(pending);
            }
        } finally {
            open.remove(begun);
        }
    }

    /** Returns whether the work is not marked for a rollback. */
    private boolean within(int propagation, Consumer<TransactionStatus> work) {
        TransactionTemplate template = new TransactionTemplate(node.manager);
        template.setPropagationBehavior(propagation);
        return template.execute(status -> {
            work.accept(status);
            return !status.isRollbackOnly();
        });
    }

    /** Rule 3: only a real conflict fails a method. */
    private <T> T mayConflict(Supplier<T> work) {
        try {
            return work.get();
        } catch (ConcurrencyFailureException e) {
            if (!conflicted && open.stream().noneMatch(transaction -> transaction.mayFail)) {
                throw new AssertionError("nothing conflicts with the transaction", e);
            }
            conflicted = true;
            throw e;
        }
    }

    private void steps(List<Step> body, Scope scope) {
        for (Step step : body) {
            Runnable run = () -> mayConflict(() -> {
                step(step, scope);
                return true;
            });
            if (step.kind().hasBody() && step.caught()) {
                catching(run);
            } else {
                run.run();
            }
            // Rules 1 and 2: no row is stored early, and each separate write at once.
            assertThat(node.committed(ROWS)).as("after %s", step).containsExactlyElementsOf(stored.rows);
            for (Open locked : open) {
                if (locked.payments != null && !mayTimeOut && !locked.mayFail && !conflicted) {
                    assertThat(node.payments)
                            .as("payments of others within the lock, after %s", step)
                            .hasValue(locked.payments);
                }
            }
        }
    }

    private void step(Step step, Scope scope) {
        Open current = scope.open();
        switch (step.kind()) {
            case WRITE -> insert(usingTemplate(current), row -> execute(row).block());
            case TIMED_WRITE ->
                insert(usingTemplate(current), row -> execute(row).block(OracleNode.TIMEOUT));
            case DELAYED_WRITE -> insert(usingTemplate(current), this::delayed);
            case WRITE_IN_OPERATOR -> {
                if (current != null) {
                    insert(usingTemplate(current), this::inOperator);
                }
            }
            case DELAYED_READ ->
                read(
                        usingTemplate(current),
                        DELAY.thenMany(node.template.query(String.class, ROWS)).collectList()::block);
            case DELAYED_COUNT -> count(current, current, this::delayed);
            case SLOW_CALL -> slowCall(current, Duration.ofMillis(50));
            case VERY_SLOW_CALL -> slowCall(current, Duration.ofMillis(contended ? 1500 : 50));
            case FAILING_WRITE -> failingWrite(usingTemplate(current));
            case READ ->
                read(usingTemplate(current), () -> node.template
                        .query(String.class, ROWS)
                        .collectList()
                        .block());
            case INCREMENT -> {
                usingTemplate(current);
                execute(OracleNode.INCREMENT).block();
                written(current, writes -> writes.increments++);
            }
            case JDBC_WRITE ->
                insert(
                        current,
                        row -> node.jdbc.sql(row.sql()).params(row.parameters()).update());
            case JDBC_READ ->
                read(current, () -> node.jdbc.sql(ROWS).query(String.class).list());
            case ENTITY -> {
                if (current != null) {
                    insert(current, node::persist);
                }
            }
            case ACKNOWLEDGED -> insert(null, this::acknowledged);
            case BEAN -> insert(usingTemplate(current), node.corrosion::write);
            case BACKGROUND -> {
                Statement row = OracleNode.row("background " + rows++);
                background.add(Mono.defer(() -> execute(row))
                        .subscribeOn(Schedulers.boundedElastic())
                        .toFuture());
            }
            case COUNT -> count(current, current, write -> execute(write).block());
            case COUNT_ACKNOWLEDGED -> count(current, null, this::acknowledged);
            case COUNT_BY_BEAN -> count(current, current, node.corrosion::write);
            case ROLLBACK_ONLY -> {
                if (current != null) {
                    scope.status().setRollbackOnly();
                }
            }
            case THROW -> throw new Planned();
            case OTHER_THREAD -> onOtherThread(() -> steps(step.body(), Scope.NONE));
            case REQUIRES_NEW -> transaction(step.body());
            case NESTED -> nested(step.body(), current);
            case NOT_SUPPORTED ->
                within(TransactionDefinition.PROPAGATION_NOT_SUPPORTED, status -> steps(step.body(), Scope.NONE));
        }
    }

    private static Open usingTemplate(Open current) {
        if (current != null) {
            current.usesTemplate = true;
        }
        return current;
    }

    private Mono<?> execute(Statement statement) {
        return node.template.execute(statement);
    }

    private void delayed(Statement statement) {
        DELAY.flatMap(tick -> execute(statement)).block();
    }

    private void inOperator(Statement statement) {
        DELAY.then(node.template.queryOne(Long.class, "SELECT 1"))
                .map(one -> node.jdbc
                        .sql(statement.sql())
                        .params(statement.parameters())
                        .update())
                .block();
    }

    /** Takes the lock, and calls another service. */
    private void slowCall(Open current, Duration duration) {
        if (current != null) {
            lockCounter(current);
        }
        Mono.delay(duration).block();
    }

    private long lockCounter(Open current) {
        long read = node.template.queryOne(Long.class, OracleNode.COUNT).block();
        usingTemplate(current).hasReadCount = true;
        current.mayFail |= contended && mayTimeOut;
        if (current.payments == null) {
            current.payments = node.payments.get();
        }
        return read;
    }

    private void acknowledged(Statement statement) {
        within(
                TransactionDefinition.PROPAGATION_NOT_SUPPORTED,
                status -> node.template.execute(BRIEFLY, statement).block());
    }

    private void insert(Open joined, Consumer<Statement> write) {
        String id = "method " + rows++;
        write.accept(OracleNode.row(id));
        written(joined, writes -> writes.rows.add(id));
    }

    private void failingWrite(Open current) {
        Mono<?> write = node.template.execute(OracleNode.row("method never"), OracleNode.row("method never"));
        try {
            write.block();
            throw new AssertionError("a duplicate key was accepted");
        } catch (ConstraintViolationException e) {
            wentOn(current);
        }
    }

    private void read(Open current, Supplier<List<String>> query) {
        Set<String> expected = new TreeSet<>(stored.rows);
        if (current != null) {
            expected.addAll(current.pending().rows);
        }
        assertThat(query.get()).containsExactlyElementsOf(expected);
        wentOn(current);
        if (current != null) {
            current.hasReadRows = true;
        }
    }

    /** Reads the counter in the transaction, and writes the next number. */
    private void count(Open current, Open joined, Consumer<Statement> write) {
        if (current == null || (joined == null && current.pending().counts > 0)) {
            return; // no database keeps such a count right
        }
        long read = lockCounter(current);
        write.accept(OracleNode.setCount(read + 1));
        written(joined, writes -> writes.counts++);
    }

    private void nested(List<Step> body, Open current) {
        if (current == null || !node.hasSavepoints()) {
            transaction(body);
            return;
        }
        Writes level = new Writes();
        current.levels.add(level);
        try {
            if (within(TransactionDefinition.PROPAGATION_NESTED, status -> steps(body, new Scope(current, status)))) {
                current.levels.get(current.levels.size() - 2).add(level);
            }
        } finally {
            current.levels.remove(level);
        }
    }

    private static void onOtherThread(Runnable work) {
        try {
            TransactionFixture.onOtherThread(work);
        } catch (CompletionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw (RuntimeException) e.getCause();
        }
    }

    private void written(Open joined, Consumer<Writes> effect) {
        wentOn(joined);
        if (joined != null) {
            effect.accept(joined.levels.get(joined.levels.size() - 1));
        } else {
            Writes single = new Writes();
            effect.accept(single);
            store(single);
        }
    }

    private static void wentOn(Open joined) {
        assertThat(joined != null && joined.outdated)
                .as("a transaction with an outdated read has gone on")
                .isFalse();
    }

    private void store(Writes writes) {
        stored.add(writes);
        for (Open passed : open) {
            boolean ownWrite = passed.thread.equals(Thread.currentThread()) && passed.usesTemplate;
            boolean changesRows = passed.hasReadRows && !writes.rows.isEmpty();
            boolean changesCount = passed.hasReadCount && writes.counts > 0;
            passed.outdated |= !ownWrite && (changesRows || changesCount);
            passed.mayFail |= passed.outdated || (changesCount && passed.pending().counts > 0);
        }
    }
}
