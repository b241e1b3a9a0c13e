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

    private static final String REQUEST = "SELECT " + FinishedJob.IS_MARKED + " AS marked, " + FinishedJob.HAS_FAILED
            + " AS failed, EXISTS (SELECT 1 FROM (" + ListenerQueries.INSTANCES + ") WHERE listener = t.task) AS served"
            + " FROM corrosion_scheduled_runs t WHERE task = ? AND run <> 0";

    /**
     * What an instance waits for.
     *
     * @param text a sentence for an operator
     * @param isTrouble whether the cause is a fault
     */
    public record Delay(String text, boolean isTrouble) {}

    private final Corrosion node;
    private final DeliveryOptions job;
    private final boolean isScheduled;
    private final Claim claim;

    private volatile @Nullable Delay delay;
    private volatile String logged = "";
    private volatile @Nullable RunRecord claimed;
    private volatile long version;
    private final long recordId = newId();

    /**
     * @param group application to which the name belongs; empty if it has no name
     * @param isScheduled whether this attempt serves a request in {@code corrosion_scheduled_runs}
     */
    public OneTimeRun(Corrosion node, String name, String group, boolean isScheduled) {
        this.node = node;
        this.job = new DeliveryOptions(
                name,
                Statement.of(REQUEST, name),
                List.of("task"),
                1,
                1,
                Duration.ZERO,
                Duration.ZERO,
                Duration.ZERO,
                group,
                DeliveryOptions.Kind.RUNS);
        this.isScheduled = isScheduled;
        this.claim = new Claim(group);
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
     */
    public boolean begin(BooleanSupplier isCancelled) {
        try {
            while (true) {
                requireWanted(isCancelled);
                try {
                    Claim.Action action = step();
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

    private Claim.Action step() {
        Claim.View view = view();
        Claim.Step step = claim.next(view);
        if (step.action() == Claim.Action.BEGIN) {
            applyReceived(view);
            view = view();
            step = claim.next(view);
        }
        report(step.reason(), step.isTrouble());
        List<Statement> statements =
                new ArrayList<>(step.obsolete().stream().map(RunRecord::delete).toList());
        if (step.action() == Claim.Action.WITHDRAW) {
            ModuleSql.write(node, statements.toArray(Statement[]::new));
        } else if (step.action() == Claim.Action.CLAIM) {
            // Each round writes the whole claim, since a member confirms only the version that it is asked about.
            RunRecord next = new RunRecord(newId(), Note.RUNS, job.name(), job.group(), 0, view.millis(), view.self());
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
        }
        return step.action();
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

    private Claim.View view() {
        SyncState sync = node.syncState().unlessRejected();
        List<Row> rows = ModuleSql.query(node, notes());
        Names names = names(rows);
        List<Row> request = ModuleSql.query(node, Statement.of(REQUEST, names.choose(Set.of())));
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
                own(rows),
                request.stream().anyMatch(row -> row.getBoolean("marked") && !row.getBoolean("failed")),
                !isScheduled && request.stream().anyMatch(row -> !row.getBoolean("marked") && row.getBoolean("served")),
                versions,
                System.currentTimeMillis(),
                System.nanoTime());
    }

    private Statement notes() {
        return Note.select(job.name(), job.name());
    }

    private Names names(List<Row> notes) {
        return new Names(job, 0, notes.stream().map(Note::of).toList());
    }

    /** Returns the claims and records of this application. Instances without an application name may be another release of it. */
    private List<RunRecord> own(List<Row> notes) {
        boolean ownsName = names(notes).ownsPlainName();
        return notes.stream()
                .filter(RunRecord::isOne)
                .map(RunRecord::of)
                .filter(note -> note.group().equals(job.group())
                        || job.group().isEmpty()
                        || (note.group().isEmpty() && ownsName))
                .toList();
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
        RunRecord.Author self = Objects.requireNonNull(claimed).author();
        return new RunRecord(recordId, Note.RAN, job.name(), job.group(), version, System.currentTimeMillis(), self)
                .insert();
    }

    /**
     * Writes the record in the transaction of the job, as its last statement.
     *
     * @return false if another instance has taken over and finished meanwhile, so that the transaction must be rolled back
     */
    public boolean recordIn(Function<Statement, List<Row>> query, Consumer<Statement> write) {
        if (own(query.apply(notes())).stream().anyMatch(note -> !note.isClaim() && note.id() != recordId)) {
            return false;
        }
        write.accept(record());
        return true;
    }

    /** Returns whether this attempt has a committed record. */
    public boolean isRecorded() {
        return own(ModuleSql.query(node, notes())).stream().anyMatch(note -> note.id() == recordId);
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
