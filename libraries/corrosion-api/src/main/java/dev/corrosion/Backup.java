package dev.corrosion;

import java.nio.file.Path;
import java.time.Duration;

/**
 * Backup of a node's database, from {@link Corrosion#backup}.
 *
 * @param file path of the backup
 * @param bytes size of the backup
 * @param took time until the backup was verified and on disk
 */
public record Backup(Path file, long bytes, Duration took) {}
