package dev.corrosion;

import java.util.OptionalLong;

/**
 * Replicated table on this node.
 *
 * @param name name as declared
 * @param rows number of rows; empty if they could not be counted in time
 * @param tombstones number of records of deleted rows; empty as above
 * @param digest hexadecimal hash of all rows and their clocks: equal on nodes with the same versions, columns and
 *     collected tombstones. Empty if it was not requested or not computed in time
 * @param note what could not be done and why; empty if everything was done
 */
public record TableStatus(String name, OptionalLong rows, OptionalLong tombstones, String digest, String note) {}
