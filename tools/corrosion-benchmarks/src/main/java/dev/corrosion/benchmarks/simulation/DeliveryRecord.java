package dev.corrosion.benchmarks.simulation;

import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.broadcast.Changes;
import dev.corrosion.protocol.message.Message;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Statistics of a simulation: deliveries, latencies and traffic. Changes are identified by the index of their origin. */
final class DeliveryRecord {

    /** Round-trip time above which a link counts as long-distance. */
    static final long FAR_MILLIS = 150;

    private static final long NEVER = Long.MAX_VALUE;

    /** Reason why a change did not reach a live node. */
    enum Reason {
        RECEIVER_WAS_DOWN("the receiver was down or just back"),
        ORIGIN_CRASHED("the origin crashed within a second"),
        UNEXPLAINED("unexplained");

        private final String words;

        Reason(String words) {
            this.words = words;
        }

        @Override
        public String toString() {
            return words;
        }
    }

    private final int nodes;

    /** Number of hops from the origin plus one, by change and node; 0 if the change was not delivered. */
    private final byte[][] hops;

    private final long[] committedAt;
    private final long[] lastAt;
    private final long[] downAt;
    private final long[] upAt;
    private final long[] sendsOf;
    private final long[] histogram = new long[Byte.MAX_VALUE + 1];
    private long payloadSends;
    private long farSends;
    private long messages;
    private long sentBytes;
    private long controlMessages;
    private long controlBytes;
    private long loadNanos;

    DeliveryRecord(int nodes) {
        this.nodes = nodes;
        this.hops = new byte[nodes][];
        this.committedAt = LongStream.generate(() -> NEVER).limit(nodes).toArray();
        this.lastAt = new long[nodes];
        this.downAt = LongStream.generate(() -> NEVER).limit(nodes).toArray();
        this.upAt = LongStream.generate(() -> NEVER).limit(nodes).toArray();
        this.sendsOf = new long[nodes];
    }

    void committed(int change, long now) {
        committedAt[change] = now;
        hops[change] = new byte[nodes];
        hops[change][change] = 1;
    }

    boolean holds(int change, int node) {
        return hops[change] != null && hops[change][node] != 0;
    }

    void delivered(int change, int node, int from, long now) {
        int count = Math.min(Byte.MAX_VALUE, hops[change][from] + 1);
        hops[change][node] = (byte) count;
        histogram[count - 1]++;
        if (isSettled(node, committedAt[change])) {
            lastAt[change] = Math.max(lastAt[change], now);
        }
    }

    void down(int node, long now) {
        downAt[node] = now;
    }

    void up(int node, long now) {
        upAt[node] = now;
    }

    void sent(int from, Message message, int receivers) {
        long bytes = (long) Wire.encode(message).length * receivers;
        messages += receivers;
        sentBytes += bytes;
        if (message instanceof Changes changes) {
            payloadSends += (long) changes.parts().size() * receivers;
            sendsOf[from] += (long) changes.parts().size() * receivers;
        } else {
            controlMessages += receivers;
            controlBytes += bytes;
        }
    }

    void carried(int parts, long rttMillis) {
        if (rttMillis > FAR_MILLIS) {
            farSends += parts;
        }
    }

    void finished(long load) {
        loadNanos = load;
    }

    /** Whether the node has been up, and known to be up by all others, since that time. */
    private boolean isSettled(int node, long since) {
        return downAt[node] == NEVER || (upAt[node] != NEVER && upAt[node] + SimulatedCluster.NOTICED_AFTER <= since);
    }

    private boolean isAlive(int node) {
        return downAt[node] == NEVER || upAt[node] != NEVER;
    }

    int changes() {
        return (int) Arrays.stream(committedAt).filter(at -> at != NEVER).count();
    }

    double payloadSendsPerChange() {
        return (double) payloadSends / changes();
    }

    /** Returns the relative message redundancy: the number of copies beyond the one that each node needs. */
    double redundancy() {
        return payloadSendsPerChange() / (nodes - 1) - 1;
    }

    double farShare() {
        return (double) farSends / payloadSends;
    }

    double controlMessagesPerNodeAndSecond() {
        return controlMessages / (double) nodes / loadNanos * SimulatedCluster.SECOND;
    }

    double controlBytesPerNodeAndSecond() {
        return controlBytes / (double) nodes / loadNanos * SimulatedCluster.SECOND;
    }

    /** Returns the number of all messages, with changes or not. */
    double messagesPerNodeAndSecond() {
        return messages / (double) nodes / loadNanos * SimulatedCluster.SECOND;
    }

    double bytesPerNodeAndSecond() {
        return sentBytes / (double) nodes / loadNanos * SimulatedCluster.SECOND;
    }

    /** Returns the number of changes sent by the busiest node relative to the mean. */
    double busiest() {
        return Arrays.stream(sendsOf).max().orElse(0) * (double) nodes / payloadSends;
    }

    /** Returns the sorted times in milliseconds from a commit to its last delivery, for changes that reached all settled nodes. */
    double[] latencies() {
        return IntStream.range(0, nodes)
                .filter(change -> committedAt[change] != NEVER && reachedAllSettled(change))
                .mapToDouble(change ->
                        Math.max(0, lastAt[change] - committedAt[change]) / (double) SimulatedCluster.MILLISECOND)
                .sorted()
                .toArray();
    }

    private boolean reachedAllSettled(int change) {
        return IntStream.range(0, nodes).allMatch(node -> holds(change, node) || !isSettled(node, committedAt[change]));
    }

    int hops(double quantile) {
        long total = Arrays.stream(histogram).sum();
        long below = 0;
        for (int count = 0; count < histogram.length; count++) {
            below += histogram[count];
            if (below >= quantile * total) {
                return count;
            }
        }
        return 0;
    }

    /** Returns the number of missing deliveries to live nodes by reason. */
    Map<Reason, Long> undelivered() {
        Map<Reason, Long> byReason = new EnumMap<>(Reason.class);
        for (Reason reason : Reason.values()) {
            byReason.put(reason, 0L);
        }
        for (int change = 0; change < nodes; change++) {
            for (int node = 0; committedAt[change] != NEVER && node < nodes; node++) {
                if (isAlive(node) && !holds(change, node)) {
                    byReason.merge(reason(change, node), 1L, Long::sum);
                }
            }
        }
        return byReason;
    }

    private Reason reason(int change, int node) {
        if (!isSettled(node, committedAt[change])) {
            return Reason.RECEIVER_WAS_DOWN;
        }
        boolean soon = downAt[change] != NEVER && downAt[change] - committedAt[change] < SimulatedCluster.SECOND;
        return soon && downAt[change] >= committedAt[change] ? Reason.ORIGIN_CRASHED : Reason.UNEXPLAINED;
    }

    boolean isMissingAt(List<Integer> living) {
        return living.stream()
                .anyMatch(node -> Arrays.stream(hops).anyMatch(change -> change != null && change[node] == 0));
    }

    /** Simulates anti-entropy: copies all changes of one node to another. */
    void copy(int from, int to) {
        for (byte[] change : hops) {
            if (change != null && change[to] == 0) {
                change[to] = change[from];
            }
        }
    }
}
