package dev.corrosion.client.protocol;

import dev.corrosion.AcknowledgedWrite;
import dev.corrosion.Acknowledgement;
import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.NodeStatus;
import dev.corrosion.Operations;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.SubscriptionPlan;
import dev.corrosion.SyncState;
import dev.corrosion.TableStatus;
import dev.corrosion.TableUpdate;
import dev.corrosion.internal.RefusedPort;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What a client asks an agent to do: mostly a method of {@link dev.corrosion.Corrosion} with its arguments. Parameters of
 * statements are values as SQLite stores them.
 */
public sealed interface Operation {

    /** The class of the results of each operation. */
    Map<Class<? extends Operation>, Class<?>> RESULT_TYPES = Map.ofEntries(
            Map.entry(Query.class, Rows.class),
            Map.entry(Write.class, AcknowledgedWrite.class),
            Map.entry(Await.class, Void.class),
            Map.entry(Unapplied.class, Versions.class),
            Map.entry(Subscribe.class, SubscriptionEvent.class),
            Map.entry(Live.class, Rows.class),
            Map.entry(Updates.class, TableUpdate.class),
            Map.entry(Members.class, MemberList.class),
            Map.entry(States.class, SyncState.class),
            Map.entry(RefusedPorts.class, PortList.class),
            Map.entry(Status.class, NodeStatus.class),
            Map.entry(Tables.class, TableStatus.class),
            Map.entry(Command.class, Operations.Started.class),
            Map.entry(Explain.class, SubscriptionPlan.class),
            Map.entry(FindSubscription.class, FoundSubscription.class),
            Map.entry(OnDisconnect.class, Void.class),
            Map.entry(Backup.class, BackupPart.class));

    default Class<?> resultType() {
        return Objects.requireNonNull(RESULT_TYPES.get(getClass()));
    }

    /** Returns whether the operation runs until the client ends it, and continues on the next connection. */
    default boolean isEndless() {
        return this instanceof Subscribe
                || this instanceof Live
                || this instanceof Updates
                || this instanceof Members
                || this instanceof States
                || this instanceof RefusedPorts;
    }

    /** Rows of a query, in one or several parts. */
    record Query(Statement statement) implements Operation {}

    /**
     * Transaction.
     *
     * @param wanted null to wait for the local commit only
     */
    record Write(List<Statement> statements, @Nullable Acknowledgement wanted) implements Operation {}

    /** Ends without a result when the version is applied. */
    record Await(ActorId actorId, long version, Duration timeout) implements Operation {}

    /** What the node has received and not applied yet. Agents of release ea968285 do not support it. */
    record Unapplied() implements Operation {}

    /** Endless. */
    record Subscribe(Statement statement, SubscriptionOptions options) implements Operation {}

    /** Endless; each result is complete. */
    record Live(Statement statement) implements Operation {}

    /** Endless. */
    record Updates(String table) implements Operation {}

    /** Endless; each result is complete. */
    record Members() implements Operation {}

    /** Endless. */
    record States() implements Operation {}

    /** Endless; each result is complete. */
    record RefusedPorts() implements Operation {}

    /** Status of the agent's node. */
    record Status() implements Operation {}

    /** Counts the rows of all tables, or of the named one with its digest. */
    record Tables(@Nullable String name) implements Operation {
        public Tables() {
            this(null);
        }
    }

    /** Runs a command of {@link Operations}; see there. */
    record Command(Kind kind, Optional<ActorId> member) implements Operation {

        /** Commands. */
        public enum Kind {
            REJOIN,
            SNAPSHOT,
            VERIFY,
            COLLECT
        }
    }

    /** How a subscription to a query would be kept up to date. */
    record Explain(Statement statement) implements Operation {}

    /** Query of an earlier subscription. */
    record FindSubscription(UUID subscription) implements Operation {}

    /**
     * Sets the statements that the agent executes when this client is gone without having reset them, in one transaction.
     * They are not executed when the agent stops, since the client can connect again.
     *
     * @param key identifies them, to replace or reset them later
     * @param statements empty to reset them
     */
    record OnDisconnect(String key, List<Statement> statements) implements Operation {}

    /** Makes a backup of the agent's database and returns it. */
    record Backup() implements Operation {}

    /**
     * Rows of a result.
     *
     * @param versions of {@link Live}: the {@linkplain Operations#appliedVersions applied versions} that differ from those of the previous result; null for none
     */
    record Rows(List<Row> rows, @Nullable Map<ActorId, Long> versions) {
        public Rows {
            versions = versions == null || versions.isEmpty() ? null : versions;
        }

        public Rows(List<Row> rows) {
            this(rows, null);
        }
    }

    /** The last version of each of some actors. */
    record Versions(Map<ActorId, Long> last) {}

    /** All members except the agent's node. */
    record MemberList(List<Member> members) {}

    /** The ports of lost nodes that have refused a connection. The views of the catalogue do not know them. */
    record PortList(List<RefusedPort> ports) {

        public static final PortList NONE = new PortList(List.of());
    }

    /**
     * Part of a backup, or its progress.
     *
     * @param written number of bytes that are written or sent
     * @param expected size of the backup, estimated until the first part with data
     * @param data the next bytes as a BLOB; null while the agent is making the backup
     * @param sha256 hash of the whole backup, in the last part
     */
    record BackupPart(
            long written,
            long expected,
            @Nullable Object data,
            @Nullable String sha256) {}

    /**
     * Result of a search for a subscription.
     *
     * @param statement empty if it does not exist
     */
    record FoundSubscription(Optional<Statement> statement) {}
}
