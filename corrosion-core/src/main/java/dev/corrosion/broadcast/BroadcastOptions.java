package dev.corrosion.broadcast;

import dev.corrosion.MembershipOptions;
import java.time.Duration;

/**
 * Shape of the trees, and limits of what is kept and sent. docs/internals/measurements.md has the measurements behind
 * the defaults.
 *
 * @param directMembers cluster size up to which the origin sends to everybody
 * @param bridges most links between two regions
 * @param announcementDelay delay after new versions until neighbours in the region are informed
 * @param bytesPerSecond limit of the changes sent by this node
 * @param peerBytesPerSecond limit of the changes sent to one peer
 * @param burstBytes bytes sent at once before the limits apply
 * @param queuedBytes limit of the changes queued for one peer; further ones are dropped and announced later
 * @param recentVersions number of versions remembered to detect duplicates and to answer requests
 * @param recentBytes size of the changes kept for requests
 */
public record BroadcastOptions(
        int directMembers,
        int bridges,
        Duration announcementDelay,
        long bytesPerSecond,
        long peerBytesPerSecond,
        long burstBytes,
        long queuedBytes,
        int recentVersions,
        long recentBytes) {

    public static final BroadcastOptions DEFAULT = new BroadcastOptions(
            MembershipOptions.SMALL,
            2,
            Duration.ofMillis(20),
            64L << 20,
            16L << 20,
            1L << 20,
            4L << 20,
            4096,
            8L << 20);

    public BroadcastOptions {
        if (directMembers < 1 || bridges < 1 || recentVersions < 1) {
            throw new IllegalArgumentException("invalid shape of the broadcast trees");
        }
        if (bytesPerSecond < 1 || peerBytesPerSecond < 1 || burstBytes < 1 || queuedBytes < 1 || recentBytes < 1) {
            throw new IllegalArgumentException("rates and limits must be positive");
        }
    }

    /**
     * Returns a copy with another total rate. The queue of one peer is limited to what is sent in a second.
     *
     * @param rate bytes per second to all peers; one peer gets no more than by default
     * @param burst bytes that may be sent at once
     */
    public BroadcastOptions withRate(long rate, long burst) {
        return new BroadcastOptions(
                directMembers,
                bridges,
                announcementDelay,
                rate,
                Math.min(DEFAULT.peerBytesPerSecond, rate),
                burst,
                Math.min(queuedBytes, rate),
                recentVersions,
                recentBytes);
    }

    public BroadcastOptions withRecentVersions(int count) {
        return new BroadcastOptions(
                directMembers,
                bridges,
                announcementDelay,
                bytesPerSecond,
                peerBytesPerSecond,
                burstBytes,
                queuedBytes,
                count,
                recentBytes);
    }
}
