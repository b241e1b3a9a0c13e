package dev.corrosion.simulation.simulator;

import java.time.Duration;

/**
 * Settings of a world, without its faults.
 *
 * @param machines number of machines
 * @param regions number of regions over which they are spread
 * @param active time during which there are writes and faults
 * @param pause mean time between two writes on one node
 * @param retention time for which tombstones are kept
 * @param syncInterval time between two rounds of anti-entropy of a node
 * @param verifyInterval time between two verifications of a node
 * @param snapshotVersions number of missing versions from which a snapshot is fetched
 * @param snapshotBytes number of additional bytes from which it also is, if the peer's database is twice as large
 * @param skippedVersions number of missing versions of each actor that do not count
 * @param maxBytesPerSecond maximum number of bytes that a node may send in a second
 * @param rowNanos time for which each written row occupies the writer thread of a node
 */
public record Settings(
        int machines,
        int regions,
        Duration active,
        Duration pause,
        Duration retention,
        Duration syncInterval,
        Duration verifyInterval,
        long snapshotVersions,
        long snapshotBytes,
        long skippedVersions,
        long maxBytesPerSecond,
        long rowNanos) {}
