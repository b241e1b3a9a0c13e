package dev.corrosion;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Options for opening a node. Immutable; see {@link #builder()}.
 *
 * @param database SQLite file; created if it does not exist
 * @param schema sources of the schema, in order
 * @param allowDestructiveSchema whether the schema may drop or change columns and tables that contain data
 * @param name display name of this node
 * @param region region of this node, at most {@link Member#MAX_REGION_BYTES} in UTF-8; empty to determine it by
 *     round-trip times
 * @param cluster addresses of this node and of the seed nodes
 * @param secret secret of the cluster, or null to admit only the nodes of this user on this machine, on loopback
 * @param syncInterval interval of anti-entropy with one peer
 * @param keepIdentity whether a database that was copied, moved or restored keeps its actor ID
 * @param synchronous whether a write returns only when it is on disk
 * @param writeTimeout maximum time for a write to wait and run; then it is rolled back and fails. The wait for its flush
 *     gets this time again
 * @param queryTimeout maximum time for a query to wait and run; then it is cancelled and fails
 * @param tombstoneRetention minimum time for which deletions are remembered
 * @param verifyInterval interval of the comparisons of all rows with those of another node; zero for none
 * @param membership parameters of membership
 * @param maxBytesPerSecond maximum number of bytes sent per second for changes and snapshots
 * @param subscriptions limits of subscriptions
 * @param writeRules restrictions of write access to tables
 * @param acceptedSecrets secrets accepted from members besides {@code secret}, while a secret is being replaced
 * @param certificates source of the node's key and certificates; null with a secret, or without security
 * @param revoked revoked nodes and certificates; see {@link Builder#revoked}
 * @param revokedFile file with further revoked nodes and certificates, which is read again when it changes; or null
 * @param application name of the application that declares the schema; see {@link Builder#application}
 * @param waitForSync see {@link Builder#waitForSync}
 */
public record CorrosionOptions(
        Path database,
        List<SchemaSource> schema,
        boolean allowDestructiveSchema,
        String name,
        String region,
        Cluster cluster,
        @Nullable String secret,
        Duration syncInterval,
        boolean keepIdentity,
        Synchronous synchronous,
        Duration writeTimeout,
        Duration queryTimeout,
        Duration tombstoneRetention,
        Duration verifyInterval,
        MembershipOptions membership,
        long maxBytesPerSecond,
        SubscriptionLimits subscriptions,
        List<WriteRule> writeRules,
        List<String> acceptedSecrets,
        @Nullable CertificateSource certificates,
        List<String> revoked,
        @Nullable Path revokedFile,
        String application,
        @Nullable Duration waitForSync) {

    /** Maximum number of accepted secrets besides the node's own. */
    public static final int MAX_ACCEPTED_SECRETS = 4;

    /** Default timeout of writes and queries. */
    public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

    /** Minimum length of a secret: whoever observes a handshake can attack it offline. */
    public static final int MIN_SECRET_LENGTH = 16;

    /** Default of {@link #maxBytesPerSecond}: 128 MiB. */
    public static final long DEFAULT_MAX_BYTES_PER_SECOND = 128L << 20;

    /** Minimum of {@link #maxBytesPerSecond}: 1 MiB. With less, queued requests would time out. */
    public static final long LEAST_MAX_BYTES_PER_SECOND = 1L << 20;

    private static final String BYTE_ORDER_MARK = "\uFEFF";

    /** Default port. */
    public static final int DEFAULT_PORT = 8787;

    public CorrosionOptions {
        schema = List.copyOf(schema);
        secret = secret == null ? null : requireSecret(secret, "corrosion.security.secret");
        acceptedSecrets = acceptedSecrets.stream()
                .map(accepted -> requireSecret(accepted, "corrosion.security.accepted-secrets"))
                .toList();
        revoked = List.copyOf(revoked);
        if (certificates != null && (secret != null || !acceptedSecrets.isEmpty())) {
            throw new IllegalArgumentException(
                    "both a cluster secret and certificates are configured: remove one of them"
                            + " (corrosion.security.secret with accepted-secrets, or corrosion.security.bundle), the same on"
                            + " all nodes");
        }
        writeRules = List.copyOf(writeRules);
        if (writeRules.size() > WriteRule.MAX_RULES) {
            throw new IllegalArgumentException(
                    "there are " + writeRules.size() + " write rules, more than the maximum of " + WriteRule.MAX_RULES
                            + ": combine tables with the same writers in one rule");
        }
        if (acceptedSecrets.size() > MAX_ACCEPTED_SECRETS) {
            throw new IllegalArgumentException(acceptedSecrets.size() + " accepted secrets, more than the maximum of "
                    + MAX_ACCEPTED_SECRETS + ": remove those that no node uses any more");
        }
        if (secret == null && !acceptedSecrets.isEmpty()) {
            throw new IllegalArgumentException(
                    "accepted secrets are configured, but the node has no secret of its own: set corrosion.security.secret");
        }
        if (region.getBytes(StandardCharsets.UTF_8).length > Member.MAX_REGION_BYTES) {
            throw new IllegalArgumentException("the region '" + region + "' is longer than " + Member.MAX_REGION_BYTES
                    + " bytes in UTF-8: shorten it on all nodes of the region");
        }
        if (region.startsWith(Member.FOUND_REGION)) {
            throw new IllegalArgumentException("the region '" + region + "' starts with '" + Member.FOUND_REGION
                    + "', which is reserved for regions found by the nodes: choose another name, or none");
        }
        DurationRange.refuse(DurationRange.INTERVAL.problem(syncInterval), "corrosion.cluster.sync-interval");
        DurationRange.refuse(DurationRange.TIMEOUT.problem(writeTimeout), "corrosion.store.write-timeout");
        DurationRange.refuse(DurationRange.TIMEOUT.problem(queryTimeout), "corrosion.store.query-timeout");
        DurationRange.refuse(DurationRange.TIMEOUT.problem(tombstoneRetention), "corrosion.store.tombstone-retention");
        DurationRange.refuse(
                DurationRange.TIMEOUT.problemUnlessZero(verifyInterval), "corrosion.cluster.verify-interval");
        if (maxBytesPerSecond < LEAST_MAX_BYTES_PER_SECOND) {
            throw new IllegalArgumentException("at most " + maxBytesPerSecond
                    + " bytes are to be sent in a second; nodes that catch up need at least "
                    + LEAST_MAX_BYTES_PER_SECOND + " (1 MiB): raise corrosion.cluster.max-bytes-per-second");
        }
    }

    /** Omits the secrets, so that they cannot reach a log. */
    @Override
    public String toString() {
        return "CorrosionOptions[database=" + database + ", name=" + name + ", region=" + region + ", cluster="
                + cluster + ", secret=" + (secret == null ? "none" : "******") + ", certificates="
                + (certificates == null ? "none" : "given") + "]";
    }

    /** Returns whether members must prove something that is not publicly known. */
    public boolean secured() {
        return secret != null || certificates != null;
    }

    private static String requireSecret(String text, String setting) {
        String secret = Secrets.requireClusterSecret(text, setting);
        if (secret.length() < MIN_SECRET_LENGTH) {
            throw new UnusableSecretException(
                    setting,
                    "has " + secret.length() + " characters, but needs at least " + MIN_SECRET_LENGTH + ": "
                            + Secrets.howToMakeKey());
        }
        return secret;
    }

    /**
     * Part of the declared schema. A statement that occurs identically in two sources counts once.
     *
     * @param name origin, for error messages
     * @param sql any number of statements, with any line ends
     * @param replaces names of other sources: their tables, indexes, views and triggers are replaced by those of the
     *     same name in this one, together with everything that uses those tables; otherwise a second declaration of a
     *     name is rejected
     */
    public record SchemaSource(String name, String sql, Set<String> replaces) {

        public SchemaSource {
            sql = TextFile.withLineEnds(sql.startsWith(BYTE_ORDER_MARK) ? sql.substring(1) : sql);
            replaces = Set.copyOf(replaces);
        }

        /** Creates a source that replaces nothing. */
        public SchemaSource(String name, String sql) {
            this(name, sql, Set.of());
        }
    }

    /**
     * How a node joins its cluster.
     *
     * @param id distinguishes clusters that could reach each other, at most {@link #MAX_ID_BYTES} in UTF-8; the same on
     *     all nodes, empty by default. Nodes of other clusters are refused
     * @param host address to bind; null for all addresses if a secret or certificates are configured, otherwise
     *     loopback
     * @param port port to bind; 0 for any free port; null for {@link #DEFAULT_PORT}, or any free port if that is taken
     * @param advertisedHost address at which other nodes reach this one, in the form of a seed node; its default port is
     *     the bound one. Null or blank for the bound address or, if that is the wildcard,
     *     the source address of packets to the seed nodes, otherwise that of the default route
     * @param bootstrap seed nodes: {@code host:port}, {@code host} or {@code [ipv6]:port}; every address of a DNS name
     *     is tried
     * @param networks networks of the cluster, best first: without a host, the node binds and advertises the address of
     *     this machine in the first of them that has one
     */
    public record Cluster(
            String id,
            @Nullable String host,
            @Nullable Integer port,
            @Nullable String advertisedHost,
            List<String> bootstrap,
            List<IpNetwork> networks) {

        /** Maximum length of the id. */
        public static final int MAX_ID_BYTES = 64;

        public Cluster {
            if (id.getBytes(StandardCharsets.UTF_8).length > MAX_ID_BYTES) {
                throw new IllegalArgumentException("the id of the cluster, '" + id + "', is longer than " + MAX_ID_BYTES
                        + " bytes in UTF-8: shorten it on all nodes");
            }
            Placeholder.refuse(id, "corrosion.cluster.id");
            advertisedHost = advertisedHost == null || advertisedHost.isBlank() ? null : advertisedHost;
            bootstrap = List.copyOf(bootstrap);
            networks = List.copyOf(networks);
        }
    }

    public static Builder builder() {
        return new Builder();
    }

    /** Builder of options. Not thread-safe. */
    public static final class Builder {

        private @Nullable Path database;
        private final List<SchemaSource> schema = new ArrayList<>();
        private boolean allowDestructiveSchema;
        private @Nullable String name;
        private String application = "";
        private @Nullable Duration waitForSync;
        private String region = "";
        private String clusterId = "";
        private @Nullable String host;
        private @Nullable Integer port;
        private @Nullable String advertisedHost;
        private List<String> bootstrap = List.of();
        private List<IpNetwork> networks = List.of();
        private @Nullable String secret;
        private Duration syncInterval = Duration.ofSeconds(5);
        private boolean keepIdentity;
        private Synchronous synchronous = Synchronous.FULL;
        private Duration writeTimeout = DEFAULT_TIMEOUT;
        private Duration queryTimeout = DEFAULT_TIMEOUT;
        private Duration tombstoneRetention = Duration.ofHours(24);
        private Duration verifyInterval = Duration.ofMinutes(10);
        private MembershipOptions membership = MembershipOptions.DEFAULT;
        private long maxBytesPerSecond = DEFAULT_MAX_BYTES_PER_SECOND;
        private SubscriptionLimits subscriptions = SubscriptionLimits.DEFAULT;
        private List<WriteRule> writeRules = List.of();
        private List<String> acceptedSecrets = List.of();
        private @Nullable CertificateSource certificates;
        private List<String> revoked = List.of();
        private @Nullable Path revokedFile;

        private Builder() {}

        /** Sets the SQLite file; it is created with its directories if necessary. Required. */
        public Builder database(Path database) {
            this.database = database;
            return this;
        }

        /** Adds a schema source. */
        public Builder schema(String sql) {
            return schema(schema.isEmpty() ? "schema" : "schema[" + schema.size() + "]", sql);
        }

        /** Adds a schema source with a name for error messages. */
        public Builder schema(String name, String sql) {
            return schema(new SchemaSource(name, sql));
        }

        /** Adds a schema source that may replace parts of others. */
        public Builder schema(SchemaSource source) {
            schema.add(source);
            return this;
        }

        /**
         * Allows the schema to declare existing columns differently, which can change their values. Default: false; opening
         * then fails and lists the changes. A node that was never in a cluster also deletes the columns and tables that
         * are no longer declared. {@link Corrosion#plan} shows it in advance.
         */
        public Builder allowDestructiveSchema(boolean allowDestructiveSchema) {
            this.allowDestructiveSchema = allowDestructiveSchema;
            return this;
        }

        /**
         * Sets the name of the application, the same on all its instances and in all its releases. It tells a new release
         * of a table from another application's table of the same name, which is reported. Default: none.
         */
        public Builder application(@Nullable String application) {
            this.application = application == null ? "" : application;
            return this;
        }

        /** Sets the display name of this node. Default: the host name. */
        public Builder name(@Nullable String name) {
            this.name = name;
            return this;
        }

        /**
         * Sets the region of this node, for example a data centre: the same text on nodes that are near each other.
         * Changes are sent to each region once and distributed within it. Default: determined by round-trip times, in
         * clusters with more than 16 members.
         */
        public Builder region(@Nullable String region) {
            this.region = region == null ? "" : region;
            return this;
        }

        /** Sets {@link Cluster#host()}. */
        public Builder host(@Nullable String host) {
            this.host = host;
            return this;
        }

        /** Sets {@link Cluster#port()}. */
        public Builder port(@Nullable Integer port) {
            this.port = port;
            return this;
        }

        /** Sets {@link Cluster#advertisedHost()}. */
        public Builder advertisedHost(@Nullable String advertisedHost) {
            this.advertisedHost = advertisedHost;
            return this;
        }

        /** Sets {@link Cluster#bootstrap()}. */
        public Builder bootstrap(List<String> bootstrap) {
            this.bootstrap = bootstrap;
            return this;
        }

        /** Sets {@link Cluster#networks()}. Default: none. */
        public Builder networks(List<IpNetwork> networks) {
            this.networks = networks;
            return this;
        }

        /** Sets the secret shared by all nodes of the cluster. */
        public Builder secret(@Nullable String secret) {
            this.secret = secret;
            return this;
        }

        /**
         * Sets secrets that are accepted from members besides {@link #secret}. To replace a secret without downtime,
         * restart every node three times: with the new secret accepted, then with the new secret as its own and the old
         * one accepted, then without the old one. Default: none.
         */
        public Builder acceptedSecrets(List<String> acceptedSecrets) {
            this.acceptedSecrets = acceptedSecrets;
            return this;
        }

        /**
         * Sets the source of the node's key, its certificate and the trusted authorities, instead of a secret. They may
         * be replaced while the node runs. See {@link CertificateSource#files}.
         */
        public Builder certificates(@Nullable CertificateSource certificates) {
            this.certificates = certificates;
            return this;
        }

        /**
         * Sets the revoked nodes and certificates, whose links are closed or refused: actor ids, hexadecimal serial
         * numbers of certificates, or SHA-256 fingerprints of certificates. Default: none.
         */
        public Builder revoked(List<String> revoked) {
            this.revoked = revoked;
            return this;
        }

        /**
         * Sets a file with further entries of {@link #revoked}, one per line, with comments after {@code #}. Changes
         * take effect within {@link CertificateSource#CHECK_SECONDS} seconds. Default: none.
         */
        public Builder revokedFile(@Nullable Path revokedFile) {
            this.revokedFile = revokedFile;
            return this;
        }

        /** Sets the write rules. Default: every member may write to every table. */
        public Builder writeRules(List<WriteRule> writeRules) {
            this.writeRules = writeRules;
            return this;
        }

        /**
         * Keeps a node with seed nodes {@linkplain Corrosion#unavailable unavailable} after each start until it is synced.
         * Default: only a new node waits, and looks for a member with data for 5 s.
         *
         * @param timeout how long to look for a member with data; it does not limit the copying
         */
        public Builder waitForSync(@Nullable Duration timeout) {
            this.waitForSync = timeout;
            return this;
        }

        /** Sets the interval of anti-entropy. Default: 5 s. */
        public Builder syncInterval(Duration syncInterval) {
            this.syncInterval = syncInterval;
            return this;
        }

        /**
         * Keeps the identity of a database that was copied, moved to another disk or restored from a backup, instead of
         * assigning a new one. Default: false. Only correct if the original is gone for good and was not written to
         * after the copy was made: otherwise two nodes, or one node twice, use the same version for different
         * transactions.
         */
        public Builder keepIdentity(boolean keepIdentity) {
            this.keepIdentity = keepIdentity;
            return this;
        }

        /**
         * Sets how long the record of a deleted row is kept at least. It is also kept until all members have received
         * it. A node that was away for longer and has missed the deletion takes over a copy of a member's database and
         * merges what the copy lacks into it. Default: 24 h.
         */
        public Builder tombstoneRetention(Duration tombstoneRetention) {
            this.tombstoneRetention = tombstoneRetention;
            return this;
        }

        /**
         * Sets the interval of the comparisons of all rows with those of another node, which find and repair rows that
         * differ although both nodes have the same versions; zero disables them. Default: 10 min.
         */
        public Builder verifyInterval(Duration verifyInterval) {
            this.verifyInterval = verifyInterval;
            return this;
        }

        /**
         * Limits the bytes sent per second for changes and snapshots: half for pushing new changes, half for nodes that
         * catch up, so that neither starves the other. Only a single row larger than an eighth of the limit exceeds it
         * for one second. Default: 128 MiB; minimum: 1 MiB.
         */
        public Builder maxBytesPerSecond(long maxBytesPerSecond) {
            this.maxBytesPerSecond = maxBytesPerSecond;
            return this;
        }

        /** Sets which of the last writes survive a power failure. Default: {@link Synchronous#FULL}. */
        public Builder synchronous(Synchronous synchronous) {
            this.synchronous = synchronous;
            return this;
        }

        /** Sets how long a write may wait and run. Default: 30 s. */
        public Builder writeTimeout(Duration writeTimeout) {
            this.writeTimeout = writeTimeout;
            return this;
        }

        /** Sets how long a query may wait and run. Default: 30 s. */
        public Builder queryTimeout(Duration queryTimeout) {
            this.queryTimeout = queryTimeout;
            return this;
        }

        /** Sets the parameters of membership. Default: {@link MembershipOptions#DEFAULT}. */
        public Builder membership(MembershipOptions membership) {
            this.membership = membership;
            return this;
        }

        /** Sets the limits of subscriptions. Default: {@link SubscriptionLimits#DEFAULT}. */
        public Builder subscriptions(SubscriptionLimits subscriptions) {
            this.subscriptions = subscriptions;
            return this;
        }

        /**
         * Sets the cluster id, which distinguishes clusters that could reach each other; see {@link Cluster}. Default:
         * empty.
         */
        public Builder clusterId(@Nullable String clusterId) {
            this.clusterId = clusterId == null ? "" : clusterId;
            return this;
        }

        public CorrosionOptions build() {
            return new CorrosionOptions(
                    Objects.requireNonNull(database, "the database file is missing: call database(Path)"),
                    schema,
                    allowDestructiveSchema,
                    name == null ? "node" : name,
                    region,
                    new Cluster(clusterId, host, port, advertisedHost, bootstrap, networks),
                    secret,
                    syncInterval,
                    keepIdentity,
                    synchronous,
                    writeTimeout,
                    queryTimeout,
                    tombstoneRetention,
                    verifyInterval,
                    membership,
                    maxBytesPerSecond,
                    subscriptions,
                    writeRules,
                    acceptedSecrets,
                    certificates,
                    revoked,
                    revokedFile,
                    application,
                    waitForSync);
        }
    }
}
