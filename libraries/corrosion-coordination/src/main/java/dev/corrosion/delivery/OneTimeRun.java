package dev.corrosion.delivery;

import dev.corrosion.AcknowledgedWrite;
import dev.corrosion.Acknowledgement;
import dev.corrosion.ActorId;
import dev.corrosion.AwaitTimeoutException;
import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Member;
import dev.corrosion.NodeStatus;
import dev.corrosion.Row;
import dev.corrosion.SchemaException;
import dev.corrosion.Statement;
import dev.corrosion.SyncState;
import dev.corrosion.internal.AddressText;
import dev.corrosion.internal.DeclaredTables;
import dev.corrosion.internal.MemberQuery;
import dev.corrosion.internal.ModuleSql;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.QueuedLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of an instance to run a one-time job. Carries out the decisions of {@link Claim} on the calling thread, which it blocks.
 * Its methods may be called on different threads, one after the other.
 */
public final class OneTimeRun {

    private static final QueuedLog log = new QueuedLog(OneTimeRun.class);

    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(1);

    /** How long members get to answer before they are asked again. */
    private static final Duration ROUND = Duration.ofSeconds(5);

    /** A node asks no more members about one write. It chooses others in the next round. */
    private static final int MAX_ASKED = 64;

    /**
     * What an instance waits for.
     *
     * @param text a sentence for an operator
     * @param isTrouble whether the cause is a fault
     */
    public record Delay(String text, boolean isTrouble) {}

    private final Corrosion node;
    private final OneTimeJob job;
    private final boolean isScheduled;
    private final Claim claim;

    private volatile @Nullable Delay delay;
    private volatile String logged = "";
    private volatile @Nullable RunRecord claimed;
    private volatile long version;
    private volatile DeclaredTables tables = new DeclaredTables(Set.of(), Map.of(), false);
    private final long recordId = newId();

    /** @param isScheduled whether this attempt serves a request in {@code corrosion_scheduled_runs} */
    public OneTimeRun(Corrosion node, OneTimeJob job, boolean isScheduled) {
        this.node = node;
        this.job = job;
        this.isScheduled = isScheduled;
        this.claim = new Claim(job.group());
    }

    private static long newId() {
        return ThreadLocalRandom.current().nextLong() | Long.MIN_VALUE;
    }

    /** Returns what this attempt waits for. Thread-safe. */
    public Optional<Delay> delay() {
        return Optional.ofNullable(delay);
    }

    /**
     * Waits until this instance is to run the job, or the job has run and this node has its writes.
     *
     * @return whether to run it. Then {@link #finish} or {@link #release} must follow
     * @throws CancellationException if the wait is cancelled or interrupted
     * @throws SchemaException if the cluster has rejected the node
     * @throws IllegalStateException if another application has run a job that may be the same
     */
    public boolean begin(BooleanSupplier isCancelled) {
        try {
            while (true) {
                requireWanted(isCancelled);
                try {
                    Claim.Action action = step(false);
                    if (action == Claim.Action.BEGIN) {
                        log.info("One-time job {} runs on this instance", job.name());
                        return true;
                    } else if (action == Claim.Action.SKIP) {
                        log.info("One-time job {} has already run in this cluster", job.name());
                        return false;
                    }
                    pause(PAUSE);
                } catch (SchemaException e) {
                    throw e;
                } catch (CorrosionException e) {
                    requireWanted(isCancelled);
                    report("cannot begin yet: " + e.getMessage(), true);
                    pause(AFTER_FAILURE);
                }
            }
        } finally {
            delay = null;
        }
    }

    private Claim.Action step(boolean hasApplied) {
        SyncState sync = node.syncState().unlessRejected();
        JobHistory history = history();
        Claim.View view = view(sync, history);
        Claim.Step step = claim.next(view);
        if (step.action() == Claim.Action.BEGIN && !hasApplied) {
            applyReceived(view);
            return step(true);
        }
        report(step.reason(), step.isTrouble());
        List<Statement> statements =
                new ArrayList<>(step.obsolete().stream().map(RunRecord::delete).toList());
        if (step.action() == Claim.Action.WITHDRAW) {
            ModuleSql.write(node, statements.toArray(Statement[]::new));
        } else if (step.action() == Claim.Action.CLAIM) {
            // Each round writes the whole claim, since a member confirms only the version that it is asked about.
            RunRecord next =
                    new RunRecord(newId(), Note.RUNS, job.name(), history.origin(), 0, view.millis(), view.self());
            statements.add(next.insert());
            long present = view.peers().stream()
                    .filter(peer -> peer.isPresent() && peer.isWritable())
                    .count();
            AcknowledgedWrite written = ModuleSql.write(
                    node,
                    Acknowledgement.byNodes((int) Math.min(present, MAX_ASKED)).within(ROUND),
                    statements.toArray(Statement[]::new));
            claimed = next;
            version = written.result().version();
            claim.confirmed(
                    next.id(),
                    written.acknowledged().stream()
                            .map(member -> member.id().toString())
                            .toList(),
                    System.nanoTime());
        } else if (step.action() == Claim.Action.BEGIN) {
            // Decided last, since only now it is certain that no record of this job is on its way.
            Optional<String> refusal = history.refusal();
            if (refusal.isPresent()) {
                ModuleSql.write(node, Objects.requireNonNull(claimed).delete());
                throw new IllegalStateException(refusal.get());
            }
        } else if (step.action() == Claim.Action.SKIP) {
            adopt(history);
        }
        return step.action();
    }

    /** Gives a record the new name of its application, so that it still counts after the class or the tables have changed. */
    private void adopt(JobHistory history) {
        if (!job.group().isEmpty() && node.syncState().may(SyncState.Permission.WRITE)) {
            history.notes().stream()
                    .filter(note -> !note.isClaim() && note.origin().group().isEmpty())
                    .forEach(note -> ModuleSql.write(node, note.moveTo(job.group())));
        }
    }

    /** A claim of another instance may wait in a queue of this node. */
    private void applyReceived(Claim.View view) {
        Set<String> present = view.peers().stream()
                .filter(Claim.Peer::isPresent)
                .map(Claim.Peer::id)
                .collect(Collectors.toSet());
        try {
            NodeInternals.of(node)
                    .unapplied()
                    .get(ROUND.toMillis(), TimeUnit.MILLISECONDS)
                    .forEach((actor, last) -> {
                        if (present.contains(actor.toString())) {
                            node.await(actor, last, ROUND);
                        }
                    });
        } catch (InterruptedException e) {
            throw interrupted();
        } catch (ExecutionException | TimeoutException | AwaitTimeoutException e) {
            throw new CorrosionException("this node has not applied the latest writes of the other members", e);
        }
    }

    private JobHistory history() {
        tables = NodeInternals.of(node).declaredTables();
        return new JobHistory(job, tables, statement -> ModuleSql.query(node, statement));
    }

    private Claim.View view(SyncState sync, JobHistory history) {
        NodeStatus status = node.status();
        Map<String, NodeStatus.Versions> versions = new HashMap<>();
        status.versions().forEach((actor, known) -> versions.put(actor.toString(), known));
        return new Claim.View(
                new RunRecord.Author(
                        status.actorId().toString(),
                        status.startedAt().toEpochMilli(),
                        status.name(),
                        AddressText.numeric(status.address())),
                sync,
                peers(status.actorId()),
                history.notes(),
                history.isMarked(),
                !isScheduled && history.isRequested(),
                versions,
                System.currentTimeMillis(),
                System.nanoTime());
    }

    private List<Claim.Peer> peers(ActorId self) {
        Set<ActorId> unwritable = MemberQuery.unwritable(node);
        return MemberQuery.DETAILS.read(node).stream()
                .filter(row -> !self.toString().equals(row.get("id")))
                .map(row -> new Claim.Peer(
                        String.valueOf(row.get("id")),
                        String.valueOf(row.get("name")),
                        row.get("host") + ":" + row.get("port"),
                        Member.State.valueOf(String.valueOf(row.get("state"))),
                        row.getLong("started_at"),
                        row.getLong("since"),
                        !unwritable.contains(ActorId.parse(String.valueOf(row.get("id"))))))
                .toList();
    }

    private Statement record() {
        RunRecord own = Objects.requireNonNull(claimed);
        return new RunRecord(
                        recordId, Note.RAN, job.name(), own.origin(), version, System.currentTimeMillis(), own.author())
                .insert();
    }

    /** Returns why a scheduled job gets no call: an application without a name shares the request of the plain name with its owner. */
    public Optional<Delay> passedOver(String task) {
        JobHistory history = history();
        adopt(history);
        if (history.isPassedOver(task)) {
            delay = new Delay(
                    history.refusal()
                            .orElse("One-time job " + job.name() + " does not run, since another application has run a"
                                    + " job of that name, and one of the two had no spring.application.name. Give the job"
                                    + " another name"),
                    true);
        }
        return delay();
    }

    /**
     * Writes the record in the transaction of the job, as its last statement.
     *
     * @return false if another instance has taken over and finished meanwhile, so that the transaction must be rolled back
     * @throws IllegalStateException if another application has meanwhile run a job that may be the same
     */
    public boolean recordIn(Function<Statement, List<Row>> query, Consumer<Statement> write) {
        JobHistory history = new JobHistory(job, tables, query);
        if (history.notes().stream().anyMatch(note -> !note.isClaim() && note.id() != recordId)) {
            return false;
        }
        history.refusal().ifPresent(refusal -> {
            throw new IllegalStateException(refusal);
        });
        write.accept(record());
        return true;
    }

    /** Returns whether this attempt has a committed record. */
    public boolean isRecorded() {
        return history().records().anyMatch(note -> note.id() == recordId);
    }

    /** Records the run unless its transaction has, and deletes the claim. Tries until that succeeds or is cancelled. */
    public void finish(BooleanSupplier isCancelled) {
        end(isCancelled, record(), Objects.requireNonNull(claimed).delete());
        log.info("One-time job {} has finished", job.name());
    }

    /** Deletes the claim, so that another attempt can begin. Tries at least once, and until that succeeds or is cancelled. */
    public void release(BooleanSupplier isCancelled) {
        end(isCancelled, Objects.requireNonNull(claimed).delete());
    }

    private void end(BooleanSupplier isCancelled, Statement... statements) {
        try {
            while (true) {
                try {
                    ModuleSql.write(node, statements);
                    return;
                } catch (CorrosionException e) {
                    requireWanted(isCancelled);
                    report("has ended, but this instance cannot record that yet: " + e.getMessage(), true);
                    pause(AFTER_FAILURE);
                }
            }
        } finally {
            delay = null;
        }
    }

    private void report(String reason, boolean isTrouble) {
        String text = "One-time job " + job.name() + " " + reason;
        delay = reason.isEmpty() ? null : new Delay(text, isTrouble);
        String subject = isTrouble + reason.replaceAll("\\d+", ""); // a countdown is logged once
        if (!reason.isEmpty() && !subject.equals(logged)) {
            logged = subject;
            if (isTrouble) {
                log.warn("{}", text);
            } else {
                log.info("{}", text);
            }
        }
    }

    private void requireWanted(BooleanSupplier isCancelled) {
        if (isCancelled.getAsBoolean()) {
            throw new CancellationException(
                    "The application stops, and does not wait for the one-time job " + job.name());
        }
    }

    private void pause(Duration time) {
        try {
            Thread.sleep(time.toMillis());
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }

    private CancellationException interrupted() {
        Thread.currentThread().interrupt();
        return new CancellationException("Interrupted while waiting for the one-time job " + job.name());
    }
}
