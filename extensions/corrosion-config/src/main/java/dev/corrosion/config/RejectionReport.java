package dev.corrosion.config;

import dev.corrosion.Corrosion;
import dev.corrosion.NodeStatus;
import dev.corrosion.Statement;
import dev.corrosion.internal.AddressText;
import dev.corrosion.internal.AgentSession;
import dev.corrosion.internal.FailureLog;
import dev.corrosion.internal.ModuleSql;
import dev.corrosion.internal.NodeInternals;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the row of this instance in the table {@code config_rejections}, from which any node tells who has rejected what. The row
 * counts while its node runs and its time has not passed, so that of a killed instance needs no deletion.
 */
final class RejectionReport {

    /** Time between two calls of {@link #publish}, which also repeat a write that has failed. */
    static final Duration RENEWAL = Duration.ofSeconds(30);

    private static final Duration VALIDITY = RENEWAL.multipliedBy(4);

    private static final Logger log = LoggerFactory.getLogger(RejectionReport.class);

    private final Corrosion corrosion;
    private final @Nullable AgentSession agent;
    private final String application;

    /** Whether the table may have a row of this instance. A node may have left one in its last run. */
    private boolean mayExist;

    private final FailureLog failures = new FailureLog(log);

    RejectionReport(Corrosion corrosion, String application) {
        this.agent = NodeInternals.of(corrosion).agent().orElse(null);
        this.corrosion = agent == null ? corrosion : agent.withoutWaiting();
        this.application = application;
        this.mayExist = agent == null;
    }

    /** Writes the row, or removes it if there is no rejection. Never throws. */
    synchronized void publish(@Nullable Rejection rejection) {
        try {
            if (rejection != null) {
                write(rejection);
            } else if (mayExist) {
                remove();
            }
            failures.succeeded();
        } catch (RuntimeException e) {
            failures.failed(
                    "Failed to write to the table config_rejections, so 'corrosion status' may not show whether this"
                            + " instance has rejected a change; retrying. An agent must have that table, and"
                            + " tokens and write rules must allow it: {}",
                    e.getMessage());
        }
    }

    private void write(Rejection rejection) {
        NodeStatus node = corrosion.status();
        String instance = AddressText.of(node.address());
        if (agent != null) {
            agent.onDisconnect(RejectionReport.class.getName(), deletion());
            instance = "process " + ProcessHandle.current().pid() + " on "
                    + agent.localAddress()
                            .filter(address -> !address.isLoopbackAddress())
                            .map(InetAddress::getHostAddress)
                            .orElse(node.address().getHostString());
        }
        Instant now = Instant.now();
        mayExist = true;
        ModuleSql.write(
                corrosion,
                Statement.of(
                        "DELETE FROM config_rejections WHERE valid_until < ?",
                        now.minus(Duration.ofHours(1)).getEpochSecond()),
                Statement.of(
                        "REPLACE INTO config_rejections (id, node_id, instance, keys, reason, valid_until)"
                                + " VALUES (?, ?, ?, ?, ?, ?)",
                        id(),
                        node.actorId().toString(),
                        application + " (" + instance + ")",
                        rejection.keys,
                        rejection.reason,
                        now.plus(VALIDITY).getEpochSecond()));
    }

    /** Reads first, since write rules may refuse even a statement that changes nothing. */
    private void remove() {
        if (!ModuleSql.query(corrosion, Statement.of("SELECT 1 FROM config_rejections WHERE id = ?", id()))
                .isEmpty()) {
            ModuleSql.write(corrosion, deletion());
        }
        if (agent != null) {
            agent.onDisconnect(RejectionReport.class.getName());
        }
        mayExist = false;
    }

    private Statement deletion() {
        return Statement.of("DELETE FROM config_rejections WHERE id = ?", id());
    }

    private String id() {
        return (agent == null ? corrosion.actorId() : agent.clientId()) + "/" + application;
    }
}
