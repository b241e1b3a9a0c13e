package dev.corrosion.node.damage;

import dev.corrosion.internal.FileMode;
import dev.corrosion.node.antientropy.AntiEntropy;
import dev.corrosion.node.runtime.EventLoop;
import dev.corrosion.node.runtime.Incidents;
import dev.corrosion.node.runtime.MemberView;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.store.Database;
import dev.corrosion.store.WriteTask;
import dev.corrosion.store.file.FileCheck;
import dev.corrosion.store.sqlite.SqlErrors;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Takes the steps of a {@link Repair} while the node runs. An error is only a sign, since a statement or a failed read can cause it too, so
 * the file is checked. A node whose rows are damaged writes nothing more, sends no rows and is not ready. It answers with what it can
 * read until a healthy member has answered, and heals when it is opened again. Thread-safe.
 */
public final class DamageWatch implements AutoCloseable {

    /** Interval of the checks that find damage in pages which nobody reads. */
    private static final Duration INTERVAL = Duration.ofMinutes(10);

    /** A large file is checked less often, so that the checks take at most one part in this many of the time. */
    private static final int TIME_SHARE = 100;

    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final Duration ASK_PAUSE = Duration.ofMillis(500);

    private final Database database;
    private final EventLoop loop;
    private final Incidents incidents;
    private final MemberView members;
    private final AntiEntropy antiEntropy;
    private final ExecutorService checks;
    private final Runnable stop;

    /** Whether a repair, or the pause after it, is in progress. */
    private final AtomicBoolean busy = new AtomicBoolean();

    /** Whether there has been a sign since the last check began. */
    private final AtomicBoolean suspect = new AtomicBoolean();

    private final CompletableFuture<Void> healable = new CompletableFuture<>();
    private volatile boolean damaged;
    private volatile boolean willReopen;
    private volatile long restsUntil;

    public DamageWatch(NodeContext context, MemberView members, AntiEntropy antiEntropy) {
        this.database = context.database();
        this.loop = context.loop();
        this.incidents = context.host().incidents();
        this.restsUntil = loop.now();
        this.members = members;
        this.antiEntropy = antiEntropy;
        this.checks = context.host().newExecutor("check", 1, 1);
        this.stop = context.host().every("check", INTERVAL, this::checkIfRested);
    }

    /** Returns why a damaged node is not ready that waits for a member. */
    public static String reason(Path file, String damage) {
        return problem(file, damage) + "The node keeps its files until a healthy member answers. "
                + Repair.adviceInCluster(file);
    }

    private static String problem(Path file, String damage) {
        return "the database " + file + " is damaged (" + damage + "). ";
    }

    /** Takes over from {@link StartCheck#damage}, before anything is written or sent. */
    public void foundAtStart(String damage) {
        busy.set(true);
        found(damage, true);
    }

    /** Completes when a healthy member has answered this damaged node. */
    public Future<Void> healable() {
        return healable;
    }

    public void start() {
        database.damageSigns().listen(() -> {
            suspect.set(true);
            begin();
        });
    }

    /** Promises to close and open the node if it is damaged and can heal. */
    @SuppressWarnings("FutureReturnValueIgnored") // it does not fail
    public void whenReopeningHelps(Runnable reopen) {
        willReopen = true;
        healable.thenRun(reopen);
    }

    public boolean isDamaged() {
        return damaged;
    }

    private void checkIfRested() {
        if (loop.now() - restsUntil >= 0) {
            begin();
        }
    }

    private void begin() {
        if (busy.compareAndSet(false, true)) {
            proceed(new Repair(database.file(), incidents, this::hasMembers), suspect.get());
        }
    }

    private boolean hasMembers() {
        return !members.members().isEmpty();
    }

    private void proceed(Repair repair, boolean thorough) {
        try {
            checks.execute(() -> step(repair, thorough));
        } catch (RejectedExecutionException e) {
            busy.set(false); // the node is closed
        }
    }

    private void step(Repair repair, boolean thorough) {
        suspect.set(false);
        long begun = loop.now();
        Repair.Step step = next(repair, thorough);
        Duration taken = Duration.ofNanos(loop.now() - begun);
        restsUntil = begun + taken.toNanos() * TIME_SHARE;
        Duration pause = RETRY.plus(taken);
        switch (step.action()) {
            case NONE -> {
                antiEntropy.progress().damaged(Optional.empty());
                loop.schedule(pause, () -> {
                    busy.set(false);
                    if (suspect.get()) {
                        begin();
                    }
                });
            }
            case READ_AGAIN -> {
                show(step.reason() + ". The node goes on when reads work again");
                loop.schedule(pause, () -> proceed(repair, false)); // the failed reads explain the sign
            }
            case REBUILD -> rebuild(repair, step.reason(), thorough, pause);
            case AWAIT_MEMBER, REPLACE -> found(step.reason(), hasMembers());
        }
    }

    private Repair.Step next(Repair repair, boolean thorough) {
        Optional<Throwable> proof = database.writerFailure().filter(FileCheck::isProof);
        if (proof.isPresent()) {
            return new Repair.Step(Repair.Action.REPLACE, SqlErrors.reasonIn(proof.get()));
        }
        try {
            return repair.next(() -> database.read(repair.nextRead(thorough), INTERVAL));
        } catch (SQLException | RuntimeException e) {
            // That proves nothing, and the next sign or interval checks again.
            if (thorough) {
                incidents.report(
                        "check",
                        "SQLite reported a bad read of the database " + database.file()
                                + ", and the check of the file did not finish: " + e.getMessage());
            }
            return new Repair.Step(Repair.Action.NONE, "");
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
    private void rebuild(Repair repair, String reason, boolean thorough, Duration pause) {
        WriteTask<Boolean> task = new WriteTask<>() {
            @Override
            public Boolean run(Connection connection) throws SQLException {
                repair.rebuild(connection);
                return true;
            }

            @Override
            public boolean replacesContent() {
                return true;
            }
        };
        database.writeInternal(task).whenComplete((done, failure) -> {
            if (failure != null) {
                show(repair.rebuildFailure(reason, String.valueOf(failure.getMessage())));
            }
            loop.schedule(failure == null ? Duration.ZERO : pause, () -> proceed(repair, thorough));
        });
    }

    private void found(String damage, boolean hasMembers) {
        damaged = true;
        String problem = problem(database.file(), damage);
        tellNextStart("");
        if (hasMembers) {
            show(reason(database.file(), damage));
            loop.execute(() -> askMember(problem, 0));
        } else {
            show(problem + "No other node is known to have its data, so stop this one. "
                    + Repair.adviceAlone(database.file()));
        }
        database.endWrites(damage);
    }

    private void tellNextStart(String answer) {
        try {
            Path request = DamagedFiles.checkRequest(database.file());
            FileMode.createPrivate(request);
            Files.writeString(request, answer, StandardCharsets.UTF_8);
        } catch (IOException e) {
            incidents.report("check", "the next start may miss the damage, since it could not be recorded: " + e);
        }
    }

    /** Asks the members in turn until one has intact data, without waiting for those that are silent. On the event loop. */
    @SuppressWarnings("FutureReturnValueIgnored") // the next turn follows a failure
    private void askMember(String problem, int turn) {
        if (healable.isDone()) {
            return;
        }
        List<MemberRecord> present = members.members().stream()
                .filter(MemberRecord::isPresentInThisRun)
                .toList();
        if (!present.isEmpty()) {
            MemberRecord member = present.get(turn % present.size());
            antiEntropy
                    .client()
                    .ledgers()
                    .isSource(member, antiEntropy.progress().isStrict())
                    .thenAcceptAsync(
                            healthy -> {
                                if (healthy && !healable.isDone()) {
                                    tellNextStart("the healthy member " + member.id() + " has answered");
                                    show(problem
                                            + (willReopen
                                                    ? "The node is opened again, and heals from its peers"
                                                    : "Restart the application: the node then heals from its peers"));
                                    healable.complete(null);
                                }
                            },
                            checks);
        }
        loop.schedule(ASK_PAUSE, () -> askMember(problem, turn + 1));
    }

    private void show(String problem) {
        antiEntropy.progress().damaged(Optional.of(problem));
    }

    @Override
    public void close() {
        stop.run();
        checks.shutdownNow();
    }
}
