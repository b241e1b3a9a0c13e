package dev.corrosion.client.diagnosis;

import dev.corrosion.internal.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Findings that are read on demand by one background thread, however many ask, and for which callers wait only briefly. */
final class RecentFindings implements Supplier<List<Finding>> {

    /** Age from which findings that stand in for newer ones are marked as old. */
    private static final Duration OLD = Duration.ofMinutes(1);

    private final Supplier<List<Finding>> source;
    private final Duration interval;
    private final Duration patience;
    private final LongSupplier nanos;

    /** Completes with the last reading, or when the patience with it ends. Guarded by this, like the fields below. */
    private CompletableFuture<Boolean> awaited = new CompletableFuture<>();

    private boolean reading;
    private @Nullable List<Finding> last;
    private long readAt;

    RecentFindings(Supplier<List<Finding>> source, Duration interval, Duration patience, LongSupplier nanos) {
        this.source = source;
        this.interval = interval;
        this.patience = patience;
        this.nanos = nanos;
    }

    @Override
    public List<Finding> get() {
        readIfDue().join();
        return known();
    }

    private synchronized CompletableFuture<Boolean> readIfDue() {
        if (!reading && (last == null || age().compareTo(interval) >= 0)) {
            awaited = new CompletableFuture<Boolean>()
                    .completeOnTimeout(false, patience.toMillis(), TimeUnit.MILLISECONDS);
            Threads.daemon("corrosion-diagnosis", this::read).start();
            reading = true;
        }
        return awaited;
    }

    private void read() {
        try {
            finish(source.get());
        } catch (RuntimeException | Error e) {
            finish(List.of(Finding.incomplete(e.getMessage() == null ? e.toString() : e.getMessage())));
        }
    }

    private synchronized void finish(List<Finding> findings) {
        last = findings;
        readAt = nanos.getAsLong();
        reading = false;
        awaited.complete(true);
    }

    private synchronized List<Finding> known() {
        if (last == null) {
            return List.of(Finding.incomplete("it is still running; ask again"));
        }
        List<Finding> findings = new ArrayList<>(last);
        if (age().compareTo(OLD) >= 0) {
            findings.add(Finding.incomplete(
                    "it is still running, and its last result is " + age().toSeconds() + " s old; ask again"));
        }
        return findings;
    }

    private Duration age() {
        return Duration.ofNanos(nanos.getAsLong() - readAt);
    }
}
