package dev.corrosion.node.damage;

import dev.corrosion.CorrosionException;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.node.antientropy.AntiEntropy;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.snapshot.CarryOver;
import dev.corrosion.node.tombstones.HorizonAlignment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongConsumer;

/**
 * Completes a database that takes the place of a damaged one. It joins like a new node; then the writes that only the damaged one has are
 * carried over. The node is not ready before. Thread-safe.
 */
public final class Healing implements AutoCloseable {

    private static final NodeLog log = new NodeLog(Healing.class);

    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration RETRY = Duration.ofSeconds(5);
    private static final int MAX_WARNINGS = 10;

    private final NodeContext context;
    private final AntiEntropy antiEntropy;
    private final HorizonAlignment horizons;
    private final LongConsumer recorded;
    private final ExecutorService thread;

    /** The warning about each directory. */
    private volatile Map<Path, String> warnings = Map.of();

    /**
     * Creates the component.
     *
     * @param recorded announces a version with rows of any table; called on the writer thread
     */
    public Healing(NodeContext context, AntiEntropy antiEntropy, HorizonAlignment horizons, LongConsumer recorded) {
        this.context = context;
        this.antiEntropy = antiEntropy;
        this.horizons = horizons;
        this.recorded = recorded;
        this.thread = context.host().newExecutor("healing", 1, 1);
    }

    /** Returns why a node that begins to heal is not ready. */
    public static String reason(Path file) {
        return "the database was damaged, and this node waits for a member that has the data. "
                + Repair.adviceInCluster(file);
    }

    /** Finds the damaged files, and begins to heal if {@link StartCheck#isHealedBy} has said so. */
    public void start(boolean healing) {
        try {
            list();
        } catch (IOException e) {
            throw new CorrosionException(
                    "cannot look for damaged files beside " + context.database().file() + ": " + e, e);
        }
        if (healing) {
            awaitData();
        }
    }

    private List<DamagedFiles> list() throws IOException {
        List<DamagedFiles> all = DamagedFiles.list(context.database().file());
        Map<Path, String> found = new TreeMap<>();
        for (DamagedFiles files : all) {
            String warning = files.warning();
            found.put(files.directory(), warning);
            if (!warnings.containsValue(warning)) {
                log.warn("{}", warning);
            }
        }
        warnings = found;
        return all;
    }

    /** Returns a line for each directory that still exists. */
    public List<String> warnings() {
        return warnings.entrySet().stream()
                .filter(entry -> Files.exists(entry.getKey()))
                .map(Map.Entry::getValue)
                .limit(MAX_WARNINGS)
                .toList();
    }

    private void awaitData() {
        if (antiEntropy.progress().state().synced()) {
            antiEntropy
                    .progress()
                    .healing(
                            Optional.of(
                                    "the database was damaged, and this node has the data again. It is carrying over its last writes"));
            step(this::carryOverNext);
        } else {
            context.loop().schedule(POLL, this::awaitData);
        }
    }

    private interface Step {
        void run() throws IOException, SQLException;
    }

    private void step(Step step) {
        try {
            thread.execute(() -> {
                try {
                    step.run();
                } catch (IOException | SQLException | RuntimeException e) {
                    failed(e);
                }
            });
        } catch (RejectedExecutionException e) {
            log.debug("The node is closed; the next start goes on with the healing");
        }
    }

    private void failed(Throwable failure) {
        antiEntropy
                .progress()
                .healing(Optional.of(
                        "the database was damaged, and this node has the data again, but has failed to carry over its last writes. It"
                                + " tries again every few seconds; to go on without them, move the directories "
                                + context.database().file() + "-damaged-* away: " + failure));
        context.loop().schedule(RETRY, () -> step(this::carryOverNext));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
    private void carryOverNext() throws IOException, SQLException {
        DamagedFiles files =
                list().stream().filter(DamagedFiles::isHealing).findFirst().orElse(null);
        if (files == null) {
            antiEntropy.progress().healing(Optional.empty());
            return;
        }
        WorkingCopy copy = WorkingCopy.of(files);
        context.database()
                .writeInternal(
                        new CarryOver(copy.connection(), context, horizons, antiEntropy.leftOut(), this::committed))
                .thenApply(result -> {
                    if (result.unreadable() > 0 || !result.complete()) {
                        copy.requireReadable();
                    }
                    return result;
                })
                .whenComplete((result, failure) -> copy.close())
                .thenCompose(result -> context.database().durable().thenApply(done -> result))
                .whenComplete((result, failure) -> {
                    if (failure != null) {
                        failed(Objects.requireNonNullElse(failure.getCause(), failure));
                    } else {
                        step(() -> {
                            files.endHealing(describe(result));
                            carryOverNext();
                        });
                    }
                });
    }

    private void committed(CarryOver.Result result) {
        context.counters().rowsLeftOut.add(result.leftOut());
        if (result.version() > 0) {
            recorded.accept(result.version());
        }
    }

    private static String describe(CarryOver.Result result) {
        String lost = "Writes that no other node had are lost if the damage has removed all trace of them";
        if (result.unreadable() > 0) {
            lost = "Unless another node brings them later, unreadable rows that the peers lacked are lost (rows: "
                    + (result.complete() ? "" : "at least ") + result.unreadable() + ")";
        } else if (!result.complete()) {
            lost = "Not all records were readable, so writes that no other node had may be lost";
        }
        return "The node has healed from its peers, and has carried over what only it had (rows: " + result.carried()
                + "). " + lost
                + (result.unreadable() > 0 || !result.complete()
                        ? ". Their values may still be readable with sqlite3, so look for them before you delete the files"
                        : "");
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
