package dev.corrosion.spring.autoconfigure;

import dev.corrosion.ActorId;
import dev.corrosion.DataSourceOptions;
import dev.corrosion.Internal;
import dev.corrosion.MembershipOptions;
import dev.corrosion.MembershipPreset;
import dev.corrosion.SubscriptionLimits;
import dev.corrosion.Synchronous;
import dev.corrosion.internal.DatabaseNames;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.ConstructorBinding;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * Configuration properties of the Corrosion node. Without any of them, the node runs in development mode, on loopback
 * only.
 *
 * @param enabled Whether to use Corrosion. If false, all of its modules are off and imports of configuration are empty.
 * @param node Name, region and data directory of this node.
 * @param store Durability, timeouts and identity of the database.
 * @param schema Schema of the replicated tables.
 * @param cluster Addresses of the node, seed nodes, anti-entropy and membership.
 * @param security Authentication of nodes, revocation and write rules.
 * @param subscription Memory and disk limits of subscriptions.
 * @param datasource JDBC access to the database of the node.
 * @param listener Invocation of listener methods.
 * @param readiness Condition for accepting traffic.
 */
@ConfigurationProperties("corrosion")
@Internal
public record CorrosionProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue Node node,
        @DefaultValue Store store,
        @DefaultValue Schema schema,
        @DefaultValue Cluster cluster,
        @DefaultValue Security security,
        @DefaultValue Subscription subscription,
        @DefaultValue Datasource datasource,
        @DefaultValue Listener listener,
        @DefaultValue Readiness readiness) {

    /** Name of the database file in the data directory. */
    public static final String DATABASE_FILE = DatabaseNames.FILE;

    static final String DEFAULT_DIRECTORY = "./data/corrosion";

    /**
     * Name, region and data directory of this node.
     *
     * @param name Name of this node in logs, status and the list of members. Default: the value of
     *     spring.application.name.
     * @param region Region in which this node runs, such as a data centre. Use the same text, at most 32 bytes in
     *     UTF-8, on all nodes that are close to each other. If empty, nodes determine their regions from round-trip
     *     times, in clusters of more than 16 members.
     * @param dataDirectory Directory of the database files. Each node needs its own.
     */
    public record Node(
            @Nullable String name,
            @DefaultValue("") String region,
            @DefaultValue(DEFAULT_DIRECTORY) Path dataDirectory) {

        /** Returns the path of the database file. */
        public Path database() {
            return dataDirectory.resolve(DATABASE_FILE);
        }
    }

    /**
     * Durability, timeouts and identity of the database.
     *
     * @param synchronous Durability of committed transactions after a power failure.
     * @param writeTimeout Maximum time for a write to wait and run. A write that takes longer is rolled back and fails.
     * @param queryTimeout Maximum time for a query to wait and run. A query that takes longer is cancelled and fails.
     * @param tombstoneRetention Minimum time to keep the tombstone of a deleted row. It is also kept until all members
     *     have received it. A node that was away for longer and has missed the deletion takes over a copy of a member's
     *     database and merges what the copy lacks into it.
     * @param keepIdentity Whether a database that was copied, moved to another disk or restored from a backup keeps its
     *     actor ID instead of getting a new one. Enable this only if the original is gone for good and was not written
     *     to after the copy was made.
     */
    public record Store(
            @DefaultValue("normal") Synchronous synchronous,
            @DefaultValue("30s") Duration writeTimeout,
            @DefaultValue("30s") Duration queryTimeout,
            @DefaultValue("24h") Duration tombstoneRetention,
            @DefaultValue("false") boolean keepIdentity) {}

    /**
     * Schema of the replicated tables.
     *
     * @param locations Locations of the schema files, which are applied in the order of their file names. A location
     *     with wildcards may match no file; any other file must exist.
     * @param allowDestructive Whether columns that exist may be declared in a way that can change their
     *     values. If false, the application does not start in this case and lists the changes. A node that was
     *     never in a cluster also deletes the columns and tables that are no longer declared.
     * @param dryRun Whether to log the changes that the schema requires without applying them. The database remains
     *     unchanged, and the application does not start.
     */
    public record Schema(
            @DefaultValue("classpath:corrosion/schema/*.sql")
            List<String> locations,

            @DefaultValue("false") boolean allowDestructive,
            @DefaultValue("false") boolean dryRun) {}

    /**
     * Addresses of the node, seed nodes, anti-entropy and membership.
     *
     * @param id ID of the cluster, at most 64 bytes in UTF-8. Nodes with different IDs refuse to connect to each other.
     *     Set it to the same value on all nodes of a cluster if they could reach nodes of another one.
     * @param host Address to bind. Default: all addresses if a secret or an SSL bundle is set, otherwise loopback.
     * @param port UDP port to bind; 0 for any free port. Default: 8787, or any free port if 8787 is in use.
     * @param advertisedHost Address at which other nodes reach this node, as host, host:port or [ipv6]:port. Set it
     *     if the node is behind NAT or in a container with a published port. Without a port, the bound one is
     *     advertised. Default: the bound address; if the node is bound to all addresses, the one
     *     from which packets to the seed nodes leave, otherwise that of the default route.
     * @param bootstrap Seed nodes to join, as host, host:port or [ipv6]:port. All addresses of a DNS name are tried.
     *     Leave it empty for a single node or for the first node of a cluster.
     * @param syncInterval Interval between sync rounds, in which this node compares versions with a random peer and
     *     fetches missing ones.
     * @param verifyInterval Interval between verifications, in which this node compares all rows with another node and
     *     repairs rows that differ although both have the same versions. 0 disables verification.
     * @param membership Failure detection and gossip.
     * @param maxBytesPerSecond Maximum amount of replicated data that this node sends per second: half for new changes,
     *     half for nodes that catch up. At least 1MB.
     * @param network Networks of the cluster in CIDR notation, best first, such as 10.0.0.0/8,fd00::/8; the same value on
     *     all machines. The node binds and advertises the address of its machine in the first one that matches, and
     *     services are registered with it. Ignored where host, advertised-host or the preferred networks of services are
     *     set.
     */
    public record Cluster(
            @DefaultValue("") String id,
            @Nullable String host,
            @Nullable Integer port,
            @Nullable String advertisedHost,
            @DefaultValue List<String> bootstrap,
            @DefaultValue("5s") Duration syncInterval,
            @DefaultValue("10m") Duration verifyInterval,
            @DefaultValue Membership membership,
            @DefaultValue("128MB") DataSize maxBytesPerSecond,
            @DefaultValue List<String> network) {

        @ConstructorBinding
        public Cluster {
            network = List.copyOf(network);
        }

        /** Creates properties without networks. */
        public Cluster(
                String id,
                @Nullable String host,
                @Nullable Integer port,
                @Nullable String advertisedHost,
                List<String> bootstrap,
                Duration syncInterval,
                Duration verifyInterval,
                Membership membership,
                DataSize maxBytesPerSecond) {
            this(
                    id,
                    host,
                    port,
                    advertisedHost,
                    bootstrap,
                    syncInterval,
                    verifyInterval,
                    membership,
                    maxBytesPerSecond,
                    List.of());
        }
    }

    /**
     * Failure detection and gossip: SWIM with Lifeguard. Suits clusters of two to some ten thousand nodes.
     *
     * @param preset Typical network of the cluster, which determines the defaults of all other membership properties. Set
     *     the same preset on all nodes.
     * @param smallProbeInterval Interval between probes in clusters of at most 16 members. Each probe checks one
     *     member.
     * @param probeInterval Time for two attempts of a probe. In clusters of more than 16 members, a member that answers is probed after four times this.
     * @param maxProbeInterval Maximum interval between probes in large clusters.
     * @param probeTimeout Time to wait for the answer to a probe if the round-trip time is not known.
     * @param probeSlack Time to wait for the answer to a probe in addition to three round trips, if the round-trip time
     *     is known.
     * @param maxProbeTimeout Maximum time to wait for the answer to a probe, however long the round trip is.
     * @param indirectProbes Number of members that are asked to probe a member that has not answered.
     * @param maxHealthMultiplier Maximum factor by which a node extends its intervals and timeouts while it is short of processor time or bandwidth.
     * @param minSuspicion Minimum time for a suspect to refute the suspicion before it is declared down.
     * @param suspicionMultiplier Time for a suspect to refute the suspicion, as a number of probe intervals. Multiplied
     *     by log10 of the cluster size, and at least min-suspicion.
     * @param suspicionStretch Maximum factor by which the time to refute a suspicion is extended for a member that has refuted earlier ones.
     * @param confirmations Number of further accusers of a suspect that are passed on, at least one.
     * @param retransmitMultiplier Has no effect, since each update is sent once to each neighbour.
     * @param gossipInterval Interval between gossip messages while there are membership updates to send.
     * @param gossipFanout Has no effect, since updates go to the neighbours.
     * @param compareInterval Interval between comparisons of the member list with another member, each with an attempt
     *     to reach a member that is down. Grows with log2 of the cluster size above 64 members.
     * @param retention Time to remember members that are down or have left.
     */
    public record Membership(
            MembershipPreset preset,
            Duration smallProbeInterval,
            Duration probeInterval,
            Duration maxProbeInterval,
            Duration probeTimeout,
            Duration probeSlack,
            Duration maxProbeTimeout,
            int indirectProbes,
            int maxHealthMultiplier,
            Duration minSuspicion,
            int suspicionMultiplier,
            int suspicionStretch,
            int confirmations,
            int retransmitMultiplier,
            Duration gossipInterval,
            int gossipFanout,
            Duration compareInterval,
            Duration retention) {

        /** Creates properties from the configuration. Values that are not set are those of the preset. */
        @ConstructorBinding
        public Membership(
                @DefaultValue("lan") MembershipPreset preset,
                @Nullable Duration smallProbeInterval,
                @Nullable Duration probeInterval,
                @Nullable Duration maxProbeInterval,
                @Nullable Duration probeTimeout,
                @Nullable Duration probeSlack,
                @Nullable Duration maxProbeTimeout,
                @Nullable Integer indirectProbes,
                @Nullable Integer maxHealthMultiplier,
                @Nullable Duration minSuspicion,
                @Nullable Integer suspicionMultiplier,
                @Nullable Integer suspicionStretch,
                @Nullable Integer confirmations,
                @Nullable Integer retransmitMultiplier,
                @Nullable Duration gossipInterval,
                @Nullable Integer gossipFanout,
                @Nullable Duration compareInterval,
                @Nullable Duration retention) {
            this(
                    preset,
                    orElse(smallProbeInterval, preset.options().smallProbeInterval()),
                    orElse(probeInterval, preset.options().probeInterval()),
                    orElse(maxProbeInterval, preset.options().maxProbeInterval()),
                    orElse(probeTimeout, preset.options().probeTimeout()),
                    orElse(probeSlack, preset.options().probeSlack()),
                    orElse(maxProbeTimeout, preset.options().maxProbeTimeout()),
                    orElse(indirectProbes, preset.options().indirectProbes()),
                    orElse(maxHealthMultiplier, preset.options().maxHealthMultiplier()),
                    orElse(minSuspicion, preset.options().minSuspicion()),
                    orElse(suspicionMultiplier, preset.options().suspicionMultiplier()),
                    orElse(suspicionStretch, preset.options().suspicionStretch()),
                    orElse(confirmations, preset.options().confirmations()),
                    orElse(retransmitMultiplier, preset.options().retransmitMultiplier()),
                    orElse(gossipInterval, preset.options().gossipInterval()),
                    orElse(gossipFanout, preset.options().gossipFanout()),
                    orElse(compareInterval, preset.options().compareInterval()),
                    orElse(retention, preset.options().retention()));
        }

        /** Creates properties with all values set. */
        public Membership(
                Duration smallProbeInterval,
                Duration probeInterval,
                Duration maxProbeInterval,
                Duration probeTimeout,
                Duration probeSlack,
                Duration maxProbeTimeout,
                int indirectProbes,
                int maxHealthMultiplier,
                Duration minSuspicion,
                int suspicionMultiplier,
                int suspicionStretch,
                int confirmations,
                int retransmitMultiplier,
                Duration gossipInterval,
                int gossipFanout,
                Duration compareInterval,
                Duration retention) {
            this(
                    MembershipPreset.LAN,
                    smallProbeInterval,
                    probeInterval,
                    maxProbeInterval,
                    probeTimeout,
                    probeSlack,
                    maxProbeTimeout,
                    indirectProbes,
                    maxHealthMultiplier,
                    minSuspicion,
                    suspicionMultiplier,
                    suspicionStretch,
                    confirmations,
                    retransmitMultiplier,
                    gossipInterval,
                    gossipFanout,
                    compareInterval,
                    retention);
        }

        private static Duration orElse(@Nullable Duration value, Duration preset) {
            return value == null ? preset : value;
        }

        private static int orElse(@Nullable Integer value, int preset) {
            return value == null ? preset : value;
        }

        MembershipOptions options() {
            return new MembershipOptions(
                    smallProbeInterval,
                    probeInterval,
                    maxProbeInterval,
                    probeTimeout,
                    probeSlack,
                    maxProbeTimeout,
                    indirectProbes,
                    maxHealthMultiplier,
                    minSuspicion,
                    suspicionMultiplier,
                    suspicionStretch,
                    confirmations,
                    retransmitMultiplier,
                    gossipInterval,
                    gossipFanout,
                    compareInterval,
                    retention);
        }
    }

    /**
     * Authentication of nodes, revocation and write rules.
     *
     * @param secret Secret shared by all nodes of the cluster: "random-key:" and 32 random bytes in Base64, or,
     *     with a slower start, any text of at least 16 characters. Required if the node can be
     *     reached from other machines and no SSL bundle is set.
     * @param acceptedSecrets Additional secrets, at most 4, that are accepted from other nodes while the secret is
     *     replaced node by node.
     * @param bundle Name of the SSL bundle (spring.ssl.bundle) with the private key and certificate of this node and
     *     the trusted authorities. Replaces the secret. With reload-on-update, renewed certificates are used without a
     *     restart.
     * @param revoked Revoked nodes and certificates, which are refused: actor IDs, certificate serial numbers in
     *     hexadecimal, or SHA-256 fingerprints of certificates. Set the same values on all nodes.
     * @param revokedFile File with further revoked nodes and certificates, one per line, with comments after #. New
     *     entries take effect within 5 seconds.
     * @param writeRules Rules that restrict which nodes may write to which tables. Every member may write to tables
     *     without a rule. Set the same rules on all nodes.
     */
    public record Security(
            @Nullable String secret,
            @DefaultValue List<String> acceptedSecrets,
            @Nullable String bundle,
            @DefaultValue List<String> revoked,
            @Nullable Path revokedFile,
            @DefaultValue List<WriteRule> writeRules) {

        /** Omits the secrets. */
        @Override
        public String toString() {
            return "Security[secret=" + (secret == null ? "none" : "******") + ", bundle=" + bundle + "]";
        }
    }

    /**
     * Rule that restricts which nodes may write to which tables.
     *
     * @param tables Names of the tables, case-insensitive; * matches any characters.
     * @param nodes Actor IDs of nodes that may write, as named in their certificates.
     * @param tags Tags of nodes that may write, as set in their certificates by the authority.
     */
    public record WriteRule(
            @DefaultValue List<String> tables,
            @DefaultValue Set<UUID> nodes,
            @DefaultValue Set<String> tags) {

        dev.corrosion.WriteRule rule() {
            Set<ActorId> actors = nodes.stream().map(ActorId::new).collect(Collectors.toSet());
            return new dev.corrosion.WriteRule(tables, actors, tags);
        }
    }

    /**
     * Memory and disk limits of subscriptions.
     *
     * @param maxSubscribers Maximum number of concurrent subscribers. Further ones are refused.
     * @param maxRows Maximum number of rows in the result of a subscribed query. Results are kept in memory.
     * @param keptChanges Maximum number of changes to keep per query for subscribers that are slow or reconnect.
     * @param keptBytes Maximum size of the changes to keep per query.
     * @param keptFor Maximum age of the changes to keep per query.
     * @param totalKeptBytes Maximum size of the changes to keep for all queries. If it is exceeded, each query keeps at
     *     most an equal share.
     * @param linger Time to keep a query that can be resumed up to date after its last subscriber has left.
     * @param journalKeptFor Time for which a durable subscription without subscribers can be resumed.
     * @param maxJournalSize Size of the journal of durable subscriptions above which new durable subscriptions are
     *     refused.
     */
    public record Subscription(
            @DefaultValue("20000") int maxSubscribers,
            @DefaultValue("1000000") int maxRows,
            @DefaultValue("10000") int keptChanges,
            @DefaultValue("4MB") DataSize keptBytes,
            @DefaultValue("10m") Duration keptFor,
            @DefaultValue("64MB") DataSize totalKeptBytes,
            @DefaultValue("1m") Duration linger,
            @DefaultValue("24h") Duration journalKeptFor,
            @DefaultValue("1GB") DataSize maxJournalSize) {

        SubscriptionLimits limits() {
            return new SubscriptionLimits(
                    maxSubscribers,
                    maxRows,
                    keptChanges,
                    keptBytes.toBytes(),
                    keptFor,
                    totalKeptBytes.toBytes(),
                    linger,
                    journalKeptFor,
                    maxJournalSize.toBytes());
        }
    }

    /**
     * JDBC access to the database of the node.
     *
     * @param mode JDBC beans to create for the database of the node.
     * @param idleTimeout Time without any call after which an open transaction gives up its lock or an open result set is
     *     closed.
     * @param transactionTimeout Maximum duration of a transaction that writes. A transaction that takes longer is
     *     rolled back.
     * @param waitTimeout Maximum time to wait for a connection, to read or to write. Set it higher than idle-timeout,
     *     so that an abandoned transaction delays other callers but does not make them fail.
     */
    public record Datasource(
            @DefaultValue("none") Mode mode,
            @DefaultValue("30s") Duration idleTimeout,
            @DefaultValue("5m") Duration transactionTimeout,
            @DefaultValue("60s") Duration waitTimeout) {

        /** JDBC beans to create. */
        public enum Mode {
            /** No JDBC beans. */
            NONE,
            /** Additional JDBC beans with the qualifier "corrosion", beside the application's own DataSource. */
            SECONDARY,
            /** The application's primary DataSource. */
            PRIMARY
        }

        DataSourceOptions options() {
            return new DataSourceOptions(idleTimeout, transactionTimeout, waitTimeout);
        }
    }

    /**
     * Invocation of {@code @CorrosionListener} methods.
     *
     * @param enabled Whether to call methods with a CorrosionListener annotation.
     * @param firstRetry Delay before a listener method that has failed is called again. It doubles with each further
     *     failure.
     * @param lastRetry Maximum delay before a listener method that has failed is called again.
     * @param maxAttempts Number of failures after which a change for one instance is stored in the table
     *     corrosion_failed_deliveries. Other listener methods are called again without limit.
     */
    public record Listener(
            @DefaultValue("true") boolean enabled,
            @DefaultValue("1s") Duration firstRetry,
            @DefaultValue("1m") Duration lastRetry,
            @DefaultValue("10") int maxAttempts) {

        private static final int DEFAULT_MAX_ATTEMPTS = 10;

        @ConstructorBinding
        public Listener {}

        /** Creates properties with the default number of attempts. */
        public Listener(boolean enabled, Duration firstRetry, Duration lastRetry) {
            this(enabled, firstRetry, lastRetry, DEFAULT_MAX_ATTEMPTS);
        }
    }

    /**
     * Condition for accepting traffic.
     *
     * @param waitFor Condition that has to be met before the application accepts traffic.
     * @param timeout Maximum time to wait for the condition. The time in which data is being copied does not count.
     * @param failOnTimeout Whether the application fails to start if the condition is not met in time. If false, or
     *     if the seed nodes resolve only to this node, it accepts traffic with the data that it has.
     */
    public record Readiness(
            @DefaultValue("nothing") WaitFor waitFor,
            @DefaultValue("30s") Duration timeout,
            @DefaultValue("false") boolean failOnTimeout) {

        /** Condition for accepting traffic. JOINED and SYNCED are met at once if no seed nodes are configured. */
        public enum WaitFor {
            /** No condition. */
            NOTHING,
            /** At least one other member is present. */
            JOINED,
            /** This node has the data of the cluster. Until then, its ports refuse clients, too. */
            SYNCED
        }
    }
}
