/**
 * Eureka's HTTP API as an adapter over the catalogue. The rows are the only record of a registration; an agent keeps just the
 * timers of its leases in memory.
 *
 * <p>An instance of Eureka's API gets rows under a new key when it changes its agent. A delete beats an update. With
 * one key, the lease at a former agent that is cut off would remove the instance everywhere.
 *
 * <p>A client whose agent drops packets can wait for minutes before it tries another agent, and sends no heartbeat
 * meanwhile. So all leases are extended while any agent with this API is absent. Absent members in general cannot
 * trigger the extension, because application nodes come and go all the time. Each agent therefore announces itself with
 * a row in {@code checks}, which the other agents still have after a restart.
 *
 * <p>The timeout of the JDK's {@code HttpClient} ends with the headers, so a Eureka server that stalls in a large list
 * would stop the bridge. {@code EurekaServers} therefore uses {@code HttpURLConnection}.
 */
@Internal
@NullMarked
package dev.corrosion.discovery.eureka;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
