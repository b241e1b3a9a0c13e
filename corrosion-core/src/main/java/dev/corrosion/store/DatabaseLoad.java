package dev.corrosion.store;

import java.util.Optional;

/**
 * Sizes and queue lengths of a database at one moment.
 *
 * @param fileBytes size of the file without its WAL
 * @param walBytes size of the WAL
 * @param flushes number of times that the WAL was flushed to the disk
 * @param localWaiting writes of the application that wait
 * @param maxLocalWaiting limit of these
 * @param appliedWaiting batches of changes from peers that wait
 * @param maintenanceWaiting maintenance tasks that wait
 * @param maxMaintenanceWaiting limit of these
 * @param diskError why the last write failed, if the disk was full or read-only and has not taken a write since, or still has no room;
 *     or that the disk does not answer
 */
public record DatabaseLoad(
        long fileBytes,
        long walBytes,
        long flushes,
        int localWaiting,
        int maxLocalWaiting,
        int appliedWaiting,
        int maintenanceWaiting,
        int maxMaintenanceWaiting,
        Optional<String> diskError) {}
