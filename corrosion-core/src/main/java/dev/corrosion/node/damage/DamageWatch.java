package dev.corrosion.node.damage;

import dev.corrosion.CorrosionException;
import dev.corrosion.node.antientropy.SyncProgress;
import dev.corrosion.node.runtime.EventLoop;
import dev.corrosion.node.runtime.MemberView;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.store.Database;
import dev.corrosion.store.file.FileCheck;
import dev.corrosion.store.sqlite.SqlErrors;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Notices damage while the node runs. An error is only a sign, since a statement or a failed read can cause it too, so the file is checked. A
 * damaged node writes nothing more and is not ready, and heals when it is opened again. Thread-safe.
 */
public final class DamageWatch implements AutoCloseable {

    /** Interval of the checks that find damage in pages which nobody reads. */
    private static final Duration INTERVAL = Duration.ofMinutes(10);

    /** A large file is checked less often, so that the checks take at most one part in this many of the time. */
    private static final int TIME_SHARE = 100;

    private final Database database;
    private final EventLoop loop;
    private final MemberView members;
    private final SyncProgress progress;
    private final ExecutorService checks;
    private final Runnable stop;
    private final AtomicBoolean queued = new AtomicBoolean();
    private final CompletableFuture<Boolean> healable = new CompletableFuture<>();
    private volatile boolean willReopen;
    private volatile long restsUntil;

    public DamageWatch(NodeContext context, MemberView members, SyncProgress progress) {
        this.database = context.database();
        this.loop = context.loop();
        this.restsUntil = loop.now();
        this.members = members;
        this.progress = progress;
        this.checks = context.host().newExecutor("check", 1, 1);
        this.stop = context.host().every("check", INTERVAL, this::checkIfRested);
    }

    public void start() {
        database.damageSigns().listen(() -> request(true));
    }

    /** Promises to close and open the node if it is damaged and can heal. */
    @SuppressWarnings("FutureReturnValueIgnored") // it does not fail
    public void whenReopeningHelps(Runnable reopen) {
        willReopen = true;
        healable.thenAccept(helps -> {
            if (helps) {
                reopen.run();
            }
        });
    }

    public boolean isDamaged() {
        return healable.isDone();
    }

    private void checkIfRested() {
        if (loop.now() - restsUntil >= 0) {
            request(false);
        }
    }

    private void request(boolean thorough) {
        if (!isDamaged() && queued.compareAndSet(false, true)) {
            try {
                checks.execute(() -> check(thorough));
            } catch (RejectedExecutionException e) {
                queued.set(false); // the node is closed
            }
        }
    }

    private void check(boolean thorough) {
        queued.set(false);
        if (!isDamaged()) {
            long begun = loop.now();
            database.writerFailure()
                    .filter(FileCheck::isProof)
                    .map(DamageWatch::reason)
                    .or(() -> read(thorough).filter(damage -> read(thorough).equals(Optional.of(damage))))
                    .ifPresent(this::found);
            restsUntil = begun + (loop.now() - begun) * TIME_SHARE;
        }
    }

    private Optional<String> read(boolean thorough) {
        try {
            return database.read(connection -> FileCheck.damage(connection, thorough), INTERVAL);
        } catch (CorrosionException e) {
            // Any other failure proves nothing, and the next sign or interval checks again.
            return SqlErrors.isDamaged(e) ? Optional.of(reason(e)) : Optional.empty();
        }
    }

    private static String reason(Throwable failure) {
        Throwable cause = failure;
        while (!(cause instanceof SQLException) && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause instanceof SQLException sql ? SqlErrors.reason(sql) : cause.toString();
    }

    private void found(String damage) {
        boolean hasMembers = !members.members().isEmpty();
        String remedy;
        if (!hasMembers) {
            remedy = "No other node is known to have its data, so stop this one. "
                    + StartCheck.restoreAdvice(database.file());
        } else if (willReopen) {
            remedy = "The node is opened again, and heals from its peers";
        } else {
            remedy = "Restart the application: the node then heals from its peers";
        }
        progress.damaged("the database " + database.file() + " is damaged (" + damage + "). " + remedy);
        database.endWrites(damage);
        healable.complete(hasMembers);
    }

    @Override
    public void close() {
        stop.run();
        checks.shutdownNow();
    }
}
