/**
 * Decides when the node of a named database may answer, which holders it joins, and what becomes of the rows that the global database
 * has for its tables. Uses only the interface of a node, and gets threads, time and chance from its caller, so the simulation runs
 * it. Its threads read from the databases, and wait for nothing else.
 *
 * <p>A named database is a second whole node in the process, with its own files, threads, port and cluster ID. Tables
 * are not filtered within one ledger, because a filtered version would look like an overwritten one.
 *
 * <p>{@code Holders} lists the node in a table of the global database. It supplies the running holders as its seed
 * nodes, and tells it whether others may exist. {@code NamedNode} keeps clients away until the node has the data.
 * {@code TableMove} decides what becomes of the rows that the global database has for a table, and records that in the
 * named one. {@code TableCopy} copies and compares them. The starter supplies the properties, and waits for the start.
 *
 * <p>Clients select a database by the path of a request. A node that knows no named databases refuses such a path, but
 * would ignore a header or a parameter.
 */
@Internal
@NullMarked
package dev.corrosion.named;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
