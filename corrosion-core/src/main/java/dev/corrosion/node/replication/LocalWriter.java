package dev.corrosion.node.replication;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.Synchronous;
import dev.corrosion.Timing;
import dev.corrosion.WriteException;
import dev.corrosion.WriteResult;
import dev.corrosion.broadcast.Broadcast;
import dev.corrosion.crdt.ChangePage;
import dev.corrosion.crdt.LocalTransaction;
import dev.corrosion.crdt.replica.ForeignKeys;
import dev.corrosion.crdt.replica.ForeignKeys.Scope;
import dev.corrosion.crdt.replica.Replica;
import dev.corrosion.internal.PositionSupport;
import dev.corrosion.internal.Texts;
import dev.corrosion.internal.access.ApplicationWrites;
import dev.corrosion.jdbc.RepeatableFunctions;
import dev.corrosion.jdbc.RolledBackException;
import dev.corrosion.jdbc.RunningTransaction;
import dev.corrosion.jdbc.TransactionRunner;
import dev.corrosion.memory.Heap;
import dev.corrosion.memory.HeapMeter;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.runtime.NodeCounters;
import dev.corrosion.node.security.WriteGuard;
import dev.corrosion.protocol.broadcast.VersionPart;
import dev.corrosion.query.rows.Cause;
import dev.corrosion.sql.SkipTriggers;
import dev.corrosion.sql.SqliteMessages;
import dev.corrosion.sql.UncheckedWrites;
import dev.corrosion.store.Database;
import dev.corrosion.store.WriteTask;
import dev.corrosion.store.sqlite.SqlErrors;
import dev.corrosion.store.sqlite.Statements;
import dev.corrosion.store.sqlite.Statements.Executed;
import dev.corrosion.store.sqlite.UserSql;
import dev.corrosion.subscription.Commit;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs local transactions: executes the statements, assigns the version, and reads the changes to be broadcast, all in
 * one SQLite transaction. With {@link Synchronous#FULL} it answers the caller from the flush that also precedes the broadcast.
 */
public final class LocalWriter implements RunningTransaction {

    /** Notified of each commit that became a version, in the order of the versions. */
    public interface Listener {
        /** Returns whether it needs the rows of this table. */
        boolean observes(String table);

        /** These rows have been written, and their COMMIT is still to come. */
        void committing(Commit commit);

        /**
         * A version has been committed. Called on the writer thread, as part of the commit.
         *
         * @param part all its changes; null if they are too large to be pushed to peers
         */
        void committed(long version, Commit commit, @Nullable VersionPart part);
    }

    /** Bytes of a part besides its changes. */
    private static final int PART_OVERHEAD = 64;

    /** A statement with a long list would fill the log. */
    private static final int MAX_SHOWN_SQL = 4000;

    private static final CompletableFuture<?> AT_ONCE = CompletableFuture.completedFuture(true);

    /** What the answer to the caller waits for after the COMMIT. */
    private enum Answer {
        AT_COMMIT,

        /** The flush of its version. Without one, the flush of earlier versions, on whose rows the caller may now rely. */
        AFTER_VERSION,

        /** A flush of its own, since it may change the schema without a version. */
        AFTER_FLUSH
    }

    private final Database database;
    private final Synchronous synchronous;
    private final Replica replica;
    private final NodeCounters counters;
    private final Clock clock;
    private final WriteGuard guard;
    private final PriorityTables priority;
    private final Listener listener;
    private final RepeatableFunctions functions = new RepeatableFunctions();
    private final Runnable beforeWrite;
    private final AtomicInteger unfinished = new AtomicInteger();
    private volatile @Nullable String refusal;
    private volatile PositionSupport.Observer observer = PositionSupport.Observer.NONE;

    /** All reasons to refuse writes. Guarded by itself. */
    private final Set<String> refusals = new LinkedHashSet<>();

    private volatile CompletableFuture<?> lastWithPriority = CompletableFuture.completedFuture(true);

    /** The last flush that a caller has waited for. Writer thread only. */
    private CompletableFuture<?> lastFlush = AT_ONCE;

    /** Timestamp of the running transaction. Writer thread only. */
    private Instant runningTime = Instant.EPOCH;

    /**
     * @param beforeWrite called before each transaction, to apply received changes first: the writer may have heard of
     *     them, and its own must win
     */
    public LocalWriter(
            NodeContext context, WriteGuard guard, PriorityTables priority, Listener listener, Runnable beforeWrite) {
        this.beforeWrite = beforeWrite;
        this.database = context.database();
        this.synchronous = context.options().synchronous();
        this.replica = context.replica();
        this.counters = context.counters();
        this.clock = context.clock();
        this.guard = guard;
        this.priority = priority;
        this.listener = listener;
    }

    private record Committed(WriteResult result, @Nullable VersionPart part, Commit commit) {}

    /** Sets who is told of the application's writes. */
    public void observe(PositionSupport.Observer observer) {
        this.observer = observer;
    }

    /** Rejects further writes with this reason. */
    public void refuse(String reason) {
        synchronized (refusals) {
            refusals.add(reason);
            refusal = reason;
        }
    }

    /** Accepts writes again, unless there is another reason to refuse them. Any thread. */
    public void stopRefusing(String reason) {
        synchronized (refusals) {
            refusals.remove(reason);
            refusal = refusals.stream().findFirst().orElse(null);
        }
    }

    /** Statements of a transaction; returns the result of each. */
    interface Body {
        List<Executed> run(Connection connection) throws SQLException;
    }

    /**
     * How a transaction is queued; see {@link WriteTask}.
     *
     * @param time timestamp of its changes; null for the time at which it runs
     */
    private record Queueing(
            boolean alone,
            boolean urgent,
            boolean next,
            @Nullable List<Statement> statements,
            @Nullable Instant time) {}

    /** Queues statements of the node itself. */
    public CompletableFuture<WriteResult> write(List<Statement> statements) {
        return write(statements, false, null, false);
    }

    /**
     * See {@link dev.corrosion.jdbc.SeparateWrite.Queue}.
     *
     * @param traced whether tracing agents record the statements, in the trace of the caller
     */
    public CompletableFuture<WriteResult> write(
            List<Statement> given, boolean next, @Nullable List<Long> rowsAffected, boolean traced) {
        ApplicationWrites restriction = ApplicationWrites.of(given);
        List<Statement> statements = restriction == null ? given : given.subList(0, given.size() - 1);
        beforeWrite.run();
        if (refusal != null) {
            return counted(refused());
        }
        boolean urgent = priority.areWrittenBy(statements);
        // Discovery must not wait for a slow disk, and writes its registrations again after a restart.
        Answer answer = urgent && priority.areRegistrations(statements) ? Answer.AT_COMMIT : Answer.AFTER_VERSION;
        Transaction transaction = new Transaction(
                new QueuedStatements(statements, rowsAffected, traced),
                restriction == null ? tables -> {} : restriction::check,
                () -> {},
                new Queueing(next, urgent, next, statements, null),
                answer);
        CompletableFuture<Committed> written = database.write(transaction);
        if (urgent) {
            lastWithPriority = written;
        }
        return counted(observed(written.thenCompose(transaction::answer), traced));
    }

    private CompletableFuture<WriteResult> observed(CompletableFuture<WriteResult> written, boolean isApplication) {
        return !isApplication
                ? written
                : written.thenApply(result -> {
                    if (result.version() > 0) {
                        observer.written(result.actorId(), result.version());
                    }
                    return result;
                });
    }

    private final class QueuedStatements implements Body {

        private static final String OUTCOME = "nothing was written";

        private final List<Statement> statements;
        private final @Nullable List<Long> rowsAffected;

        /** Null if the next run is not traced. */
        private @Nullable CallerContext caller;

        QueuedStatements(List<Statement> statements, @Nullable List<Long> rowsAffected, boolean traced) {
            this.statements = statements;
            this.rowsAffected = rowsAffected;
            this.caller = traced ? new CallerContext() : null;
        }

        @Override
        public List<Executed> run(Connection connection) {
            List<Executed> executed = caller == null
                    ? execute(connection, statements, OUTCOME, false)
                    : caller.call(() -> execute(connection, statements, OUTCOME, true));
            caller = null; // the failure of another write in the same COMMIT may make this one run again
            return requireRows(rowsAffected, executed);
        }
    }

    private static List<Executed> requireRows(@Nullable List<Long> expected, List<Executed> executed) {
        for (int i = 0; expected != null && i < executed.size(); i++) {
            if (executed.get(i).rows() != expected.get(i)) {
                throw new WriteException(
                        SqliteMessages.statementPrefix(i, executed.size())
                                + "the write depends on rows that the open transaction of this thread has written, but"
                                + " it is a transaction of its own and cannot see them; nothing was written. Use"
                                + " CorrosionTemplate.execute, which joins the transaction, or write after the transaction",
                        i,
                        null);
            }
        }
        return executed;
    }

    /** Returns whether a transaction has been submitted and has not ended. Any thread. */
    public boolean isWriting() {
        return unfinished.get() > 0;
    }

    boolean isPriorityWaiting() {
        return !lastWithPriority.isDone();
    }

    /**
     * Runs a transaction whose statements arrive one by one, so it does not share its commit.
     *
     * @param timeout limit for waiting and running together
     */
    public CompletableFuture<WriteResult> writeAlone(TransactionRunner.Body body, Duration timeout) {
        return observed(writeAlone(body, () -> {}, timeout, Answer.AFTER_VERSION), true);
    }

    /** Like {@link #writeAlone(TransactionRunner.Body, Duration)}, for the node itself. */
    public CompletableFuture<WriteResult> maintain(TransactionRunner.Body body, Duration timeout) {
        return writeAlone(body, () -> {}, timeout, Answer.AFTER_VERSION);
    }

    /** Runs a change of the schema, and {@code committed} on the writer thread, as part of the commit. */
    public CompletableFuture<WriteResult> writeAlone(
            TransactionRunner.Body body, Runnable committed, Duration timeout) {
        return writeAlone(body, committed, timeout, Answer.AFTER_FLUSH);
    }

    private CompletableFuture<WriteResult> writeAlone(
            TransactionRunner.Body body, Runnable committed, Duration timeout, Answer answer) {
        beforeWrite.run();
        Body alone = connection -> {
            body.run(connection);
            return List.of();
        };
        Queueing queueing =
                new Queueing(true, false, body.runsNext(), body.statements(), body.resumes() ? runningTime : null);
        Transaction transaction = new Transaction(alone, body::check, committed, queueing, answer);
        return counted(
                refusal == null || body.resumes()
                        ? database.write(transaction, timeout).thenCompose(transaction::answer)
                        : refused());
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a stage of its own also runs if the caller cancels the returned one
    private CompletableFuture<WriteResult> counted(CompletableFuture<WriteResult> written) {
        unfinished.incrementAndGet();
        written.whenComplete((result, failure) -> unfinished.decrementAndGet());
        return written.whenComplete((result, failure) -> {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            if (cause != null && !(cause instanceof RolledBackException)) {
                counters.writesFailed.increment();
            }
        });
    }

    private CompletableFuture<WriteResult> refused() {
        return CompletableFuture.failedFuture(new WriteException(String.valueOf(refusal), -1, null));
    }

    @Override
    public RepeatableFunctions functions() {
        return functions;
    }

    @Override
    public @Nullable ForeignKeys foreignKeys() {
        return replica.foreignKeys().exist() ? replica.foreignKeys() : null;
    }

    @Override
    public @Nullable Draft draft(Connection connection, long maxBytes) throws SQLException {
        return WrittenCells.of(replica, connection, maxBytes);
    }

    @Override
    public WriteResult write(Connection connection, List<Statement> statements, boolean traced) {
        List<Executed> executed = execute(
                connection,
                statements,
                "this call was undone; earlier writes of the open transaction follow its commit or rollback",
                traced);
        return result(replica.recorder().pendingVersion(), executed);
    }

    private WriteResult result(long version, List<Executed> executed) {
        List<Long> affected = new ArrayList<>(executed.size());
        List<List<Row>> returned = new ArrayList<>(executed.size());
        for (Executed one : executed) {
            affected.add(one.rows());
            returned.add(one.returned());
        }
        return new WriteResult(replica.own().id(), version, affected, returned);
    }

    /** @param outcome ends the message of a failure */
    private List<Executed> execute(Connection connection, List<Statement> statements, String outcome, boolean traced) {
        List<Executed> all = new ArrayList<>(statements.size());
        int mayReturn = Statements.MAX_RETURNED_ROWS;
        long answer = 0;
        for (int i = 0; i < statements.size(); i++) {
            try {
                Executed executed = execute(connection, statements.get(i), mayReturn, traced);
                all.add(executed);
                mayReturn -= executed.returned().size();
                for (Row row : executed.returned()) {
                    answer += HeapMeter.encodingOf(row);
                }
                Heap.require(answer); // after the commit it is too late to refuse
            } catch (SQLException | RuntimeException e) {
                String which = SqliteMessages.statementPrefix(i, statements.size());
                String why = e instanceof SQLException failure ? SqlErrors.explain(failure) : e.getMessage();
                String sql = Texts.shortened(statements.get(i).sql(), MAX_SHOWN_SQL);
                throw new WriteException(which + why + " in: " + sql + " -- " + outcome, i, e);
            }
        }
        return all;
    }

    private Executed execute(Connection connection, Statement statement, int mayReturn, boolean traced)
            throws SQLException {
        if (SkipTriggers.is(statement)) {
            replica.recorder().skipTriggers();
            return new Executed(0, List.of());
        }
        String sql = UserSql.ids(connection).complete(statement.sql());
        Statement complete = new Statement(sql, statement.parameters(), statement.named());
        ForeignKeys keys = replica.foreignKeys();
        try {
            functions.beginStatement(connection, complete);
            keys.beginStatement(scopeOf(statement));
            Executed executed = Statements.execute(
                    traced ? replica.statements().traced() : replica.statements(),
                    complete,
                    mayReturn,
                    replica.recorder().skipsTriggers());
            keys.finishStatement();
            return executed;
        } finally {
            keys.endStatement();
            functions.endStatement();
        }
    }

    private Scope scopeOf(Statement statement) {
        if (replica.recorder().skipsTriggers()) {
            return Scope.NOTHING; // an exact copy
        }
        return UncheckedWrites.isMarked(statement.sql()) ? Scope.ACTIONS : Scope.ACTIONS_AND_CHECKS;
    }

    private void checkDeferredKeys() {
        try {
            replica.foreignKeys().finishTransaction();
        } catch (SQLException e) {
            throw new WriteException(SqlErrors.explain(e) + " -- nothing was written", -1, e);
        }
    }

    private final class Transaction implements WriteTask<Committed> {

        private final Body body;
        private final Consumer<Set<String>> check;
        private final Runnable onCommit;
        private final Queueing queueing;
        private final Answer answer;
        private final long given = counters.timings.now();

        /** Start of the last run, since a transaction may have to run again. Writer thread only. */
        private long begun = given;

        /** Set before the future of the write completes. */
        private CompletableFuture<?> flush = AT_ONCE;

        Transaction(Body body, Consumer<Set<String>> check, Runnable onCommit, Queueing queueing, Answer answer) {
            this.answer = synchronous == Synchronous.FULL ? answer : Answer.AT_COMMIT;
            this.onCommit = onCommit;
            this.check = check;
            this.body = body;
            this.queueing = queueing;
        }

        @Override
        public boolean isUrgent() {
            return queueing.urgent();
        }

        @Override
        public boolean awaitsFlush() {
            return answer != Answer.AT_COMMIT;
        }

        @Override
        public boolean needsOwnTransaction() {
            return queueing.alone();
        }

        @Override
        public boolean runsNext() {
            return queueing.next();
        }

        @Override
        public @Nullable List<Statement> statements() {
            return queueing.statements();
        }

        @Override
        public Committed run(Connection connection) throws SQLException {
            begun = counters.timings.now();
            runningTime = Objects.requireNonNullElseGet(queueing.time(), clock::instant);
            replica.recorder().begin(runningTime);
            replica.foreignKeys().beginTransaction();
            List<Executed> executed = body.run(connection);
            checkDeferredKeys();
            replica.keys().store(connection);
            LocalTransaction transaction = replica.recorder().finish();
            check.accept(transaction.tables());
            guard.requireOwn(transaction.tables());
            replica.schema().roles().requireDeclared(transaction.tables());
            WriteResult result = result(transaction.version(), executed);
            if (transaction.version() == 0) {
                return new Committed(result, null, new Commit());
            }
            ChangePage page = replica.recorder().changes(transaction, Broadcast.MAX_FRAME_BYTES);
            return new Committed(result, part(transaction.version(), page), commit(transaction, page));
        }

        @Override
        public void committed(Committed committed) {
            counters.writes.increment();
            counters.timings.took(Timing.COMMIT_WAIT, begun - given);
            counters.timings.since(Timing.COMMIT, given);
            long version = committed.result().version();
            if (version > 0) {
                listener.committed(version, committed.commit(), committed.part());
            }
            onCommit.run();
            if (answer != Answer.AT_COMMIT) {
                if (version > 0 || answer == Answer.AFTER_FLUSH || lastFlush.isCompletedExceptionally()) {
                    lastFlush = database.flushed();
                }
                flush = lastFlush;
            }
        }

        CompletableFuture<WriteResult> answer(Committed committed) {
            return flush.thenApply(flushed -> committed.result());
        }

        private Commit commit(LocalTransaction transaction, ChangePage page) throws SQLException {
            for (String table : transaction.tables()) {
                if (listener.observes(table)) {
                    Commit commit = new Commit();
                    replica.recorder().rows(transaction, page, Commit.MAX_ROWS, commit::add);
                    listener.committing(commit);
                    return commit;
                }
            }
            // For a subscriber that comes before the COMMIT.
            return Commit.whole(transaction.tables(), new Cause(replica.own().id(), transaction.version()));
        }

        private @Nullable VersionPart part(long version, ChangePage page) {
            if (!page.last() || page.changes().isEmpty()) {
                return null;
            }
            long toSeq = page.changes().get(page.changes().size() - 1).seq();
            VersionPart part = new VersionPart(
                    replica.own().id(), version, 0, toSeq, true, page.changes(), page.fillsCells(), false);
            // A single change may be larger than the requested page.
            return part.estimatedBytes() > Broadcast.MAX_FRAME_BYTES + PART_OVERHEAD ? null : part;
        }
    }
}
