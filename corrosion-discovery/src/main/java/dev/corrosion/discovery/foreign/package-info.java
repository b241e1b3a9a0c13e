/**
 * Services of processes that are not nodes: a node registers them, runs their checks and owns their rows.
 *
 * <p>A registration of Consul's API waits up to 5 ms for others if registrations overlapped before. They then share a
 * transaction, a frame and a merge on each node. A caller that is left alone waits only once.
 *
 * <p>Registrations of Consul's API are in a log beside the database. A table would wait for the writer, be replaced by
 * a snapshot, and not be flushed at each commit.
 *
 * <p>An HTTP check may set the {@code Host} header, which the JDK's client refuses unless a system property allows it
 * for the whole JVM. So {@code HttpCheckClient} uses Netty's codec.
 */
@Internal
@NullMarked
package dev.corrosion.discovery.foreign;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
