package dev.corrosion.spring.autoconfigure.settings;

import dev.corrosion.ActorId;
import dev.corrosion.DataSourceOptions;
import dev.corrosion.DurationRange;
import dev.corrosion.IpNetwork;
import dev.corrosion.MembershipOptions;
import dev.corrosion.MembershipPreset;
import dev.corrosion.SubscriptionLimits;
import dev.corrosion.Synchronous;
import dev.corrosion.internal.DatabaseNames;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.util.unit.DataSize;

/**
 * Configuration properties of the Corrosion node. Without any of them, the node runs in development mode, on loopback
 * only.
 *
 * @param enabled Whether to use Corrosion. If false, all Corrosion modules are turned off, and importing configuration
 *     from Corrosion yields no properties.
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

    public static final String DEFAULT_DIRECTORY = "./data/corrosion";

    /**
     * Name, region and data directory of this node.
     *
     * @param name Name under which this node appears in logs, in its status and in the list of members. Default: the
     *     value of spring.application.name.
     * @param region Region in which this node runs, such as a data centre. Use the same text, at most 32 bytes in
     *     UTF-8, on all nodes that are close to each other. If you leave it empty and the cluster has more than 16
     *     members, the nodes group themselves into regions by measuring round-trip times.
     * @param dataDirectory Directory in which the node stores its database files. Each node needs its own directory.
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
     * @param synchronous Whether a write returns only when it is on disk.
     * @param writeTimeout Maximum time for a write, including the time that it waits for its turn. A write that takes
     *     longer is rolled back and fails. The wait for its flush to the disk gets this time again.
     * @param queryTimeout Maximum time for a query, including the time that it waits for its turn. A query that takes
     *     longer is cancelled and fails.
     * @param tombstoneRetention Minimum time for which the node keeps the record that a row was deleted (a tombstone),
     *     so that nodes that were offline learn of the deletion. The record is also kept until all members have
     *     received it. If a node was offline for longer and has missed a deletion, it copies the whole database of
     *     another node, and adds the changes that the copy lacks.
     * @param keepIdentity Whether the node keeps its actor ID when it starts on a database that was copied, moved to
     *     another disk or restored from a backup. If false, the node takes a new ID, so that no two nodes share an ID.
     *     Enable this only if the original database is gone for good, and nothing was written to it after the copy was
     *     made.
     */
    public record Store(
            @DefaultValue("full") Synchronous synchronous,
            @DefaultValue("30s") Duration writeTimeout,
            @DefaultValue("30s") Duration queryTimeout,
            @DefaultValue("24h") Duration tombstoneRetention,
            @DefaultValue("false") boolean keepIdentity) {}

    /**
     * Schema of the replicated tables.
     *
     * @param locations Locations of the SQL files that declare your tables. The files are applied in the order of their
     *     names. A location with wildcards need not match any file, but a file that you name without wildcards must
     *     exist.
     * @param allowDestructive Whether to allow schema changes that can alter stored values, such as a new type for a
     *     column. If false, such a change keeps the application from starting, and the error lists the changes. If
     *     true, a node that was never part of a cluster also deletes the columns and tables that you no longer declare.
     * @param dryRun Whether to only check the schema. If true, the application compares it with its database and with the
     *     cluster, logs the changes, and exits without changing anything. The exit code is 0 if the start would be
     *     admitted, 1 if it would be refused, and 2 if the cluster does not answer.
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
     *     If nodes of two clusters could reach each other, give each cluster its own ID, and set that ID on all its
     *     nodes.
     * @param host Local address on which the node listens for other nodes. Default: all addresses if a secret or an SSL
     *     bundle is set, otherwise loopback.
     * @param port UDP port on which the node listens for other nodes. 0 selects any free port. Default: 8787, or any
     *     free port if 8787 is in use.
     * @param advertisedHost Address that this node tells other nodes to connect to, as host, host:port or [ipv6]:port.
     *     Set it if the node is behind NAT, or in a container with a published port. If you omit the port, the node
     *     announces the port on which it listens. Default: the address on which the node listens. If it listens on all
     *     addresses, the address that it uses to reach the seed nodes, or else the address of the default route.
     * @param bootstrap Seed nodes, which this node contacts at its start to join the cluster. Write each as host,
     *     host:port or [ipv6]:port. If a DNS name has several addresses, the node tries all of them. Leave the list
     *     empty for a single node, or for the first node of a cluster.
     * @param syncInterval Interval at which this node asks a randomly chosen member for transactions that it has
     *     missed, and fetches them.
     * @param verifyInterval Interval at which this node compares all its rows with those of another node. If rows
     *     differ although both nodes have received the same transactions, the rows are repaired. 0 turns the comparison
     *     off.
     * @param membership Failure detection and gossip.
     * @param maxBytesPerSecond Maximum amount of replicated data that this node sends per second, at least 1MB. Half is
     *     for new changes, and half is for nodes that fetch data that they lack.
     * @param network Networks over which the nodes talk to each other, in CIDR notation, such as 10.0.0.0/8,fd00::/8.
     *     Use the same value on all machines, with the preferred network first. Each node picks the address of its
     *     machine in the first network that matches. It listens on that address, announces it to other nodes, and
     *     registers services with it. The properties host, advertised-host and corrosion.discovery.preferred-networks
     *     take precedence.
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

        public List<IpNetwork> networks() {
            try {
                return network.stream().map(IpNetwork::parse).toList();
            } catch (IllegalArgumentException e) {
                throw new InvalidConfigurationPropertyValueException(
                        "corrosion.cluster.network", network, e.getMessage() + ".");
            }
        }
    }

    /**
     * Failure detection and gossip: SWIM with Lifeguard. Suits clusters of two to some ten thousand nodes.
     *
     * @param preset Kind of network that connects the nodes. It sets the defaults of all other membership properties,
     *     which decide how quickly a crashed node is detected. Use the same preset on all nodes.
     * @param smallProbeInterval Interval at which this node probes one other member, in clusters of at most 16 members.
     * @param probeInterval Basic period of probing: an unanswered probe makes at most two attempts in this time. In
     *     clusters of more than 16 members, a member that has answered is probed again after four times this period, or
     *     after max-probe-interval if that is shorter.
     * @param maxProbeInterval Maximum interval between probes in clusters of more than 16 members.
     * @param probeTimeout Time to wait for the answer to a probe while the round-trip time to the member is not known
     *     yet.
     * @param probeSlack Extra time to wait for the answer to a probe. Once the round-trip time to a member is known,
     *     the node waits for three round trips plus this time.
     * @param maxProbeTimeout Maximum time to wait for the answer to a probe, however long the round trip is.
     * @param indirectProbes Number of other members that this node asks to probe a member that has not answered.
     * @param maxHealthMultiplier Maximum factor by which a node lengthens its own intervals and timeouts while it is
     *     short of processor time or bandwidth. This keeps an overloaded node from suspecting healthy members.
     * @param minSuspicion Minimum time that a suspected member gets to answer before it is declared down.
     * @param suspicionMultiplier Factor for the time that a suspected member gets to answer. That time is this
     *     factor, times probe-interval, times log10 of the number of members, less 2.5 probe intervals for the failed
     *     probe. It is never shorter than min-suspicion.
     * @param suspicionStretch Maximum factor by which a suspected member gets more time to answer if it has recently
     *     been suspected by mistake.
     * @param confirmations Number of additional reports about an already suspected member that a node passes on to
     *     other nodes, at least one.
     * @param gossipInterval Interval at which this node sends news about members, such as joins and failures, while it
     *     has any to send.
     * @param compareInterval Interval at which this node compares its list of members with that of another member. Each
     *     time, it also tries to reach a member that is down. Above 64 members, the interval grows with log2 of the
     *     number of members.
     * @param retention Time for which a member that is down or has left stays in the list of members.
     */
    public record Membership(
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
            @Nullable Duration gossipInterval,
            @Nullable Duration compareInterval,
            @Nullable Duration retention) {

        /** Values that are not set are those of the preset. */
        public MembershipOptions options() {
            MembershipOptions.Builder options = preset.builder();
            Optional.ofNullable(smallProbeInterval).ifPresent(options::smallProbeInterval);
            Optional.ofNullable(probeInterval).ifPresent(options::probeInterval);
            Optional.ofNullable(maxProbeInterval).ifPresent(options::maxProbeInterval);
            Optional.ofNullable(probeTimeout).ifPresent(options::probeTimeout);
            Optional.ofNullable(probeSlack).ifPresent(options::probeSlack);
            Optional.ofNullable(maxProbeTimeout).ifPresent(options::maxProbeTimeout);
            Optional.ofNullable(indirectProbes).ifPresent(options::indirectProbes);
            Optional.ofNullable(maxHealthMultiplier).ifPresent(options::maxHealthMultiplier);
            Optional.ofNullable(minSuspicion).ifPresent(options::minSuspicion);
            Optional.ofNullable(suspicionMultiplier).ifPresent(options::suspicionMultiplier);
            Optional.ofNullable(suspicionStretch).ifPresent(options::suspicionStretch);
            Optional.ofNullable(confirmations).ifPresent(options::confirmations);
            Optional.ofNullable(gossipInterval).ifPresent(options::gossipInterval);
            Optional.ofNullable(compareInterval).ifPresent(options::compareInterval);
            Optional.ofNullable(retention).ifPresent(options::retention);
            return options.build();
        }
    }

    /**
     * Authentication of nodes, revocation and write rules.
     *
     * @param secret Secret that all nodes of the cluster share. You need it if other machines can reach the node,
     *     unless you set an SSL bundle. Use "random-key:" followed by 32 random bytes in Base64. Any other text of at
     *     least 16 characters works too, but makes the node start more slowly.
     * @param acceptedSecrets Up to 4 additional secrets that this node accepts from other nodes. Use them while you
     *     replace the secret node by node.
     * @param bundle Name of the SSL bundle (spring.ssl.bundle) with this node's private key, its certificate, and the
     *     authorities that it trusts. Use it instead of a secret. If the bundle has reload-on-update, the node picks up
     *     a renewed certificate without a restart.
     * @param revoked Nodes and certificates that this node refuses to connect with. Each entry is an actor ID, the
     *     serial number of a certificate in hexadecimal, or the SHA-256 fingerprint of a certificate. Set the same
     *     values on all nodes.
     * @param revokedFile File that lists further revoked nodes and certificates, one per line. A # begins a comment.
     *     New entries take effect within 5 seconds.
     * @param writeRules Rules that restrict which nodes may write to which tables. If no rule names a table, every node
     *     may write to it. Set the same rules on all nodes.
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

        public dev.corrosion.WriteRule rule() {
            Set<ActorId> actors = nodes.stream().map(ActorId::new).collect(Collectors.toSet());
            return new dev.corrosion.WriteRule(tables, actors, tags);
        }
    }

    /**
     * Memory and disk limits of subscriptions.
     *
     * @param maxSubscribers Maximum number of concurrent subscribers on this node. Further subscribers are refused.
     * @param maxRows Maximum number of rows in the result of a subscribed query. Results are kept in memory.
     * @param keptChanges Maximum number of recent changes that the node buffers for each subscribed query. Subscribers
     *     that are slow or reconnect read from this buffer.
     * @param keptBytes Maximum size of the recent changes that the node buffers for each subscribed query.
     * @param keptFor Maximum age of the recent changes that the node buffers for each subscribed query.
     * @param totalKeptBytes Maximum size of the buffered changes of all subscribed queries together. If they exceed
     *     this size, each query keeps at most an equal share of it.
     * @param linger Time for which the node keeps evaluating a resumable subscription after its last subscriber has
     *     left, so that a subscriber can reconnect and resume.
     * @param journalKeptFor Time for which you can still resume a durable subscription after its last subscriber has
     *     left. A durable subscription is stored on disk, and survives a restart of the node.
     * @param maxJournalSize Maximum size of the file that stores durable subscriptions (the journal). Above this size,
     *     the node refuses new durable subscriptions.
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

        public SubscriptionLimits limits() {
            return SubscriptionLimits.builder()
                    .subscribers(maxSubscribers)
                    .rows(maxRows)
                    .changes(keptChanges)
                    .bytes(keptBytes.toBytes())
                    .age(keptFor)
                    .totalBytes(totalKeptBytes.toBytes())
                    .linger(linger)
                    .journalAge(journalKeptFor)
                    .journalBytes(maxJournalSize.toBytes())
                    .build();
        }
    }

    /**
     * JDBC access to the database of the node.
     *
     * @param mode Which JDBC beans to create for the database of the node.
     * @param idleTimeout Time for which a JDBC transaction or result set may stay open without any call. After this
     *     time, the transaction loses its lock, and the result set is closed.
     * @param transactionTimeout Maximum duration of a transaction that writes. A transaction that takes longer is
     *     rolled back.
     * @param waitTimeout Maximum time that a JDBC call waits for a connection, or for its turn to read or write. Set it
     *     higher than idle-timeout, so that an abandoned transaction only delays other callers instead of making them
     *     fail.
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

        public DataSourceOptions options() {
            return new DataSourceOptions(idleTimeout, transactionTimeout, waitTimeout);
        }
    }

    /**
     * Invocation of {@code @CorrosionListener} methods.
     *
     * @param enabled Whether to call methods with a CorrosionListener or OncePerCluster annotation. Must be set if
     *     corrosion.discovery.register is false and the application has shared listeners or jobs.
     * @param firstRetry Delay before a listener method that has failed is called again. The delay doubles with each
     *     further failure, up to last-retry.
     * @param lastRetry Maximum delay before a listener method that has failed is called again.
     * @param maxAttempts Number of failed calls after which a shared listener (delivery = ONE_INSTANCE) stops retrying
     *     a change. The change is then stored in the table corrosion_failed_deliveries. Other listeners retry without
     *     limit.
     */
    public record Listener(
            @DefaultValue("true") boolean enabled,
            @DefaultValue("1s") Duration firstRetry,
            @DefaultValue("1m") Duration lastRetry,
            @DefaultValue("10") int maxAttempts) {

        public void check() {
            PropertyCheck.below("corrosion.listener.")
                    .atMost("first-retry", firstRetry, "last-retry", lastRetry)
                    .within(DurationRange.PROBE, "first-retry", firstRetry)
                    .within(DurationRange.PROBE, "last-retry", lastRetry)
                    .atLeast("max-attempts", maxAttempts, 1);
        }
    }

    /**
     * Condition for accepting traffic.
     *
     * @param waitFor What the application waits for at its start, before it accepts traffic. The default is synced
     *     if the application declares tables or imports its configuration from Corrosion, and nothing otherwise.
     * @param timeout Maximum time for which SQL and the start wait for the condition in wait-for. The time in which the
     *     node is copying data does not count.
     * @param failOnTimeout Whether the application fails to start if the condition in wait-for is not met within
     *     corrosion.readiness.timeout. If false, a new node that waits for the data stays unready, unless it uses
     *     only discovery. Any other node accepts traffic with the data that it has. A node that is its own only seed node
     *     never fails in this way, and a new seed node that waits for the other seed nodes stays unready instead.
     * @param readyNodes DNS name that resolves only to the nodes that are ready, such as that of a Kubernetes service.
     *     The name in corrosion.cluster.bootstrap must resolve to all nodes. A starting node then waits until it has the
     *     data of a ready node, or until no node is ready. Requires wait-for=synced.
     */
    public record Readiness(
            @Nullable WaitFor waitFor,
            @DefaultValue("30s") Duration timeout,
            @DefaultValue("false") boolean failOnTimeout,
            @Nullable String readyNodes) {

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
