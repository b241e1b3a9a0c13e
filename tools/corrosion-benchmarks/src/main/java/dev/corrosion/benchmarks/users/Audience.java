package dev.corrosion.benchmarks.users;

import dev.corrosion.benchmarks.support.BenchmarkException;
import dev.corrosion.benchmarks.support.Latencies;
import dev.corrosion.benchmarks.support.Nodes;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The open pages of a {@link Chat}: what each shows, and how long it has waited for each write.
 *
 * @param <T> content of a page
 */
final class Audience<T> {

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private record Write(long at, long began) {}

    private final int rooms;
    private final AtomicReferenceArray<T> shown;
    private volatile @Nullable Throwable failure;

    // Guarded by this.
    private final List<Queue<Write>> awaited;
    private LongStream.Builder nanos = LongStream.builder();
    private int outstanding;

    /** @param rooms number of rooms over which the pages are spread */
    Audience(int pages, int rooms) {
        this.rooms = rooms;
        this.shown = new AtomicReferenceArray<>(pages);
        this.awaited =
                Stream.<Queue<Write>>generate(ArrayDeque::new).limit(pages).toList();
        this.outstanding = pages;
    }

    int pages() {
        return shown.length();
    }

    int rooms() {
        return rooms;
    }

    int roomOf(int page) {
        return page % rooms;
    }

    /** Records that a write begins now. */
    synchronized void expect(int room, long at) {
        Write write = new Write(at, System.nanoTime());
        for (int page = room; page < pages(); page += rooms) {
            awaited.get(page).add(write);
            outstanding++;
        }
    }

    /** Records a result, which contains the writes up to its newest message. */
    synchronized void show(int page, T content, long newest) {
        if (shown.getAndSet(page, content) == null) {
            outstanding--;
        }
        Queue<Write> writes = awaited.get(page);
        while (!writes.isEmpty() && writes.element().at() <= newest) {
            nanos.add(System.nanoTime() - writes.remove().began());
            outstanding--;
        }
    }

    synchronized void fail(Throwable cause) {
        if (failure == null) {
            failure = cause;
        }
    }

    /** Waits until each page has a result, with all expected writes. */
    void awaitResults() throws InterruptedException {
        await(this::isUpToDate, "some pages have not received their results");
    }

    /** Returns the times of the writes since the last call. */
    Latencies awaitWrites() throws InterruptedException {
        awaitResults();
        synchronized (this) {
            long[] all = nanos.build().toArray();
            nanos = LongStream.builder();
            return new Latencies(all);
        }
    }

    /** Compares each page with the right content for its room, and returns the answer. A delete may still be on its way. */
    String verify(IntFunction<T> ofRoom) throws InterruptedException {
        for (int i = 0; i < pages(); i++) {
            int page = i;
            T right = ofRoom.apply(roomOf(page));
            await(() -> right.equals(shown.get(page)), "page " + page + " differs from a new run of its query");
        }
        return Integer.toString(pages());
    }

    private synchronized boolean isUpToDate() {
        return outstanding == 0;
    }

    private void await(BooleanSupplier condition, String otherwise) throws InterruptedException {
        long start = System.nanoTime();
        Nodes.await(
                () -> failure != null || condition.getAsBoolean() || System.nanoTime() - start > PATIENCE.toNanos());
        if (failure != null) {
            throw new BenchmarkException("a live query has failed: " + failure, failure);
        }
        if (!condition.getAsBoolean()) {
            throw new BenchmarkException(otherwise);
        }
    }
}
