package dev.corrosion.delivery;

import dev.corrosion.ActorId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Buffers the writes of this instance, mostly marks, which record that a row was handled. It batches them for a short
 * time, and runs one transaction at a time.
 */
final class Outbox {

    /** Maximum number of rows that have been handled without a mark in the database, and would be repeated after a crash. */
    static final int MAX_UNSAVED = 256;

    /** With more waiting rows than this, calls do not wait for commits. That is faster, but a crash repeats more. */
    private static final int MANY_ROWS = 20;

    /**
     * Interval between transactions under load, across all instances. Batching makes recording the calls cheaper than
     * the changes that caused them.
     */
    private static final long PAUSE_NANOS = Duration.ofMillis(10).toNanos();

    /** Up to this many rows a second, across all instances, each call is recorded at once, so a crash repeats few. */
    private static final int MAX_WITHOUT_PAUSE = 200;

    private static final double SECOND_NANOS = Duration.ofSeconds(1).toNanos();

    private static final long MAX_PAUSE_NANOS = Duration.ofMillis(500).toNanos();
    private static final long RETRY_NANOS = Duration.ofSeconds(1).toNanos();

    /** Time after which other nodes have a transaction, even if it was lost and fetched. */
    private static final long SPREAD_NANOS = Duration.ofSeconds(2).toNanos();

    /** Maximum number of versions that others wait for. */
    private static final int MAX_VERSIONS = 64;

    private record Written(long version, long at) {}

    private final Map<String, Long> marks = new LinkedHashMap<>();

    /** Marks that were translated from another query to the present one. They record no new call. */
    private final Map<String, Long> copies = new LinkedHashMap<>();

    private final List<Batch.Failure> failures = new ArrayList<>();
    private final Map<String, Batch.Stored> stored = new LinkedHashMap<>();
    private final Set<String> storing = new HashSet<>();
    private final Map<String, Work> receipts = new LinkedHashMap<>();
    private final Set<String> retried = new LinkedHashSet<>();
    private final Deque<Written> versions = new ArrayDeque<>();
    private @Nullable Batch sent;
    private int sentMarks;
    private long notBefore;
    private long writtenAt;

    /** Number of marks in about the last second. */
    private double recent;

    private boolean isPausing;

    /** Time before which nothing is written because the last attempt failed; 0 if it did not. */
    private long retryAt;

    void mark(String key, long state) {
        copies.remove(key);
        marks.put(key, state);
    }

    /** Returns whether {@link #copy} may be called with the next batch. */
    boolean hasRoom() {
        return copies.isEmpty();
    }

    /** Queues marks that were translated from another query. A crash loses nothing, since the originals remain. */
    void copy(Map<String, Long> states) {
        copies.putAll(states);
    }

    /** Drops the translated mark of a row, because the database has got a newer one. */
    void forget(String key) {
        copies.remove(key);
    }

    /** Keeps one failure for each row and kind of change, however long nothing can be written. */
    void fail(Batch.Failure failure) {
        Work work = failure.work();
        failures.removeIf(
                other -> other.work().key().equals(work.key()) && other.work().type() == work.type());
        failures.add(failure);
    }

    void fulfilled(String key) {
        retried.add(key);
    }

    void store(Batch.Stored row) {
        stored.put(row.key(), row);
    }

    boolean canStore() {
        return stored.isEmpty() && storing.isEmpty();
    }

    void receipt(Work deletion) {
        receipts.put(deletion.key(), deletion);
    }

    /** Returns whether anything about this row is not in the database yet. */
    boolean isPending(String key) {
        return isUnsaved(key) || stored.containsKey(key) || storing.contains(key) || retried.contains(key);
    }

    /** Returns whether work depends on something that is not in the database yet. */
    boolean delays(Work work) {
        if (work.cause().needsProof()) {
            return isPending(work.key());
        }
        Batch writing = sent;
        return work.state() == RowState.NONE
                && (has(failures, work.key()) || (writing != null && has(writing.failures(), work.key())));
    }

    private static boolean has(List<Batch.Failure> list, String key) {
        return list.stream().anyMatch(failure -> failure.work().key().equals(key));
    }

    /** Returns whether a mark of this row is not in the database yet. */
    boolean isUnsaved(String key) {
        Batch writing = sent;
        return marks.containsKey(key) || (writing != null && writing.marks().containsKey(key));
    }

    /** Returns the number of handled rows without a mark in the database. */
    int size() {
        return marks.size() + sentMarks;
    }

    /**
     * Returns how many calls may be running, or finished but not yet recorded. A crash repeats these calls, so the
     * limit is low unless the load is high. A slow disk alone does not raise it.
     *
     * @param concurrency maximum number of calls at a time
     * @param waiting number of rows that wait to be handled, by any instance
     */
    int maxUnsaved(int concurrency, int waiting) {
        return isPausing || waiting > MANY_ROWS ? Math.max(MAX_UNSAVED, concurrency) : concurrency;
    }

    /** Returns whether all writes must wait, for the running transaction or for the retry of a failed one. */
    boolean isBlocked(long now) {
        return sent != null || now < retryAt;
    }

    boolean isEmpty() {
        return sent == null && isIdle();
    }

    private boolean isIdle() {
        return marks.isEmpty() && copies.isEmpty() && failures.isEmpty() && retried.isEmpty() && stored.isEmpty();
    }

    /** Returns the time from which the next transaction may be written, or {@link Backlog#NEVER} if there is nothing. */
    long nextTime() {
        return sent != null || (isIdle() && retryAt == 0) ? Backlog.NEVER : Math.max(notBefore, retryAt);
    }

    /** @param instances number of instances */
    Batch write(@Nullable Instance instance, List<ActorId> forgotten, int instances, long now) {
        sentMarks = marks.size();
        Map<String, Long> all = new LinkedHashMap<>(marks);
        all.putAll(copies);
        Batch batch = new Batch(
                all,
                List.copyOf(failures),
                List.copyOf(retried),
                List.copyOf(stored.values()),
                List.copyOf(receipts.values()),
                instance,
                List.copyOf(forgotten));
        marks.clear();
        copies.clear();
        failures.clear();
        retried.clear();
        storing.addAll(stored.keySet());
        stored.clear();
        receipts.clear();
        sent = batch;
        retryAt = 0;
        recent = recent * Math.max(0, 1 - (now - writtenAt) / SECOND_NANOS) + sentMarks;
        writtenAt = now;
        isPausing = recent * instances > MAX_WITHOUT_PAUSE;
        notBefore = isPausing ? now + Math.min(MAX_PAUSE_NANOS, PAUSE_NANOS * instances) : now;
        return batch;
    }

    /** @param version version of the transaction; 0 if it has changed nothing */
    void written(long version, long now) {
        sent = null;
        sentMarks = 0;
        storing.clear();
        if (version > 0) {
            versions.add(new Written(version, now));
        }
        while (versions.size() > MAX_VERSIONS) {
            versions.remove();
        }
    }

    /** Keeps what could not be written for another attempt. */
    void notWritten(long now) {
        Batch failed = sent;
        sent = null;
        sentMarks = 0;
        retryAt = now + RETRY_NANOS;
        if (failed != null) {
            failed.marks().forEach(marks::putIfAbsent);
            List<Batch.Failure> since = List.copyOf(failures);
            failures.clear();
            failures.addAll(failed.failures());
            since.forEach(this::fail);
            failed.stored().forEach(this::store);
            storing.clear();
            failed.receipts().forEach(deletion -> receipts.putIfAbsent(deletion.key(), deletion));
            retried.addAll(failed.retried());
        }
    }

    /** Returns the versions that may still be on their way to others. */
    List<Long> versions(long now) {
        versions.removeIf(written -> written.at() + SPREAD_NANOS < now);
        List<Long> latest = new ArrayList<>();
        versions.forEach(written -> latest.add(written.version()));
        return latest;
    }
}
