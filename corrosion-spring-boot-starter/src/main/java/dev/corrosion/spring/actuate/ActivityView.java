package dev.corrosion.spring.actuate;

import dev.corrosion.NodeActivity;
import dev.corrosion.NodeMetric;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * JSON representation of {@link NodeActivity}.
 *
 * @param sync anti-entropy since the node was opened
 * @param storage file sizes in bytes
 * @param queues bounded queues of the node
 * @param latencies latencies of the last one to two minutes
 * @param links number of open links
 * @param stalls threads that are blocked in one operation for too long
 */
public record ActivityView(
        SyncView sync,
        StorageView storage,
        List<NodeActivity.Queue> queues,
        List<LatencyView> latencies,
        int links,
        List<String> stalls) {

    /** JSON representation of {@link NodeActivity.Sync}. */
    public record SyncView(
            boolean synced,
            long completed,
            long failed,
            @Nullable Instant last) {}

    /** JSON representation of {@link NodeActivity.Storage}. */
    public record StorageView(
            long fileBytes,
            long walBytes,
            long journalBytes,
            @Nullable Long freeBytes) {}

    /**
     * JSON representation of {@link NodeActivity.Latency}, in milliseconds.
     *
     * @param meter name of the meter, with its tags
     * @param count number of recorded durations since the node was opened
     */
    public record LatencyView(String meter, long count, double median, double p99, double max) {}

    static ActivityView of(NodeActivity activity) {
        NodeActivity.Sync sync = activity.sync();
        NodeActivity.Storage storage = activity.storage();
        return new ActivityView(
                new SyncView(
                        sync.synced(),
                        sync.completed(),
                        sync.failed(),
                        sync.last().orElse(null)),
                new StorageView(
                        storage.fileBytes(),
                        storage.walBytes(),
                        storage.journalBytes(),
                        storage.freeBytes().orElse(null)),
                activity.queues(),
                activity.latencies().stream().map(ActivityView::view).toList(),
                activity.connections(),
                activity.stalls());
    }

    private static LatencyView view(NodeActivity.Latency latency) {
        return new LatencyView(
                NodeMetric.id(latency.what().meter(), latency.what().tags()),
                latency.count(),
                millis(latency.median()),
                millis(latency.p99()),
                millis(latency.max()));
    }

    /** Returns a duration in milliseconds, rounded to three decimals. */
    static double millis(Duration duration) {
        return Math.round(duration.toNanos() / 1e3) / 1e3;
    }
}
