package dev.corrosion;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Options for opening a node. Immutable. The methods of the {@link Builder} describe each option. */
public final class CorrosionOptions {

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

    private final OptionValues values;
    private final Path database;
    private final Cluster cluster;

    private CorrosionOptions(OptionValues values) {
        this.database = Objects.requireNonNull(values.database, "the database file is missing: call database(Path)");
        values.check();
        this.values = values;
        this.cluster = new Cluster(
                values.clusterId,
                values.host,
                values.port,
                values.advertisedHost,
                values.bootstrap,
                values.readyNodes,
                values.networks);
    }

    public static Builder builder() {
        return new Builder(new OptionValues());
    }

    /** Returns a builder with all these options but the schema. */
    @Internal
    public Builder withoutSchema() {
        OptionValues copy = values.copy();
        copy.schema = List.of();
        return new Builder(copy);
    }

    public Path database() {
        return database;
    }

    public List<SchemaSource> schema() {
        return values.schema;
    }

    public boolean allowDestructiveSchema() {
        return values.allowDestructiveSchema;
    }

    public String name() {
        return values.name;
    }

    public String region() {
        return values.region;
    }

    public Cluster cluster() {
        return cluster;
    }

    public @Nullable String secret() {
        return values.secret;
    }

    public Duration syncInterval() {
        return values.syncInterval;
    }

    public boolean keepIdentity() {
        return values.keepIdentity;
    }

    public Synchronous synchronous() {
        return values.synchronous;
    }

    public Duration writeTimeout() {
        return values.writeTimeout;
    }

    public Duration queryTimeout() {
        return values.queryTimeout;
    }

    public Duration tombstoneRetention() {
        return values.tombstoneRetention;
    }

    public Duration verifyInterval() {
        return values.verifyInterval;
    }

    public MembershipOptions membership() {
        return values.membership;
    }

    public long maxBytesPerSecond() {
        return values.maxBytesPerSecond;
    }

    public SubscriptionLimits subscriptions() {
        return values.subscriptions;
    }

    public List<WriteRule> writeRules() {
        return values.writeRules;
    }

    public List<String> acceptedSecrets() {
        return values.acceptedSecrets;
    }

    public @Nullable CertificateSource certificates() {
        return values.certificates;
    }

    public List<String> revoked() {
        return values.revoked;
    }

    public @Nullable Path revokedFile() {
        return values.revokedFile;
    }

    public String application() {
        return values.application;
    }

    public @Nullable Duration waitForSync() {
        return values.waitForSync;
    }

    /** Omits the secrets, so that they cannot reach a log. */
    @Override
    public String toString() {
        return "CorrosionOptions[database=" + database + ", name=" + name() + ", region=" + region() + ", cluster="
                + cluster + ", secret=" + (secret() == null ? "none" : "******") + ", certificates="
                + (certificates() == null ? "none" : "given") + "]";
    }

    /** Returns whether members must prove something that is not publicly known. */
    public boolean secured() {
        return secret() != null || certificates() != null;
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
     * @param readyNodes DNS name that lists only the ready nodes, while the seed nodes list all; null if there is none
     * @param networks networks of the cluster, best first: without a host, the node binds and advertises the address of
     *     this machine in the first of them that has one
     */
    public record Cluster(
            String id,
            @Nullable String host,
            @Nullable Integer port,
            @Nullable String advertisedHost,
            List<String> bootstrap,
            @Nullable String readyNodes,
            List<IpNetwork> networks) {

        /** Maximum length of the id. */
        public static final int MAX_ID_BYTES = 64;

        public Cluster {
            advertisedHost = advertisedHost == null || advertisedHost.isBlank() ? null : advertisedHost;
            bootstrap = List.copyOf(bootstrap);
            networks = List.copyOf(networks);
        }
    }

    /** Builder of options. Not thread-safe. */
    public static final class Builder {

        private final OptionValues values;

        private Builder(OptionValues values) {
            this.values = values;
        }

        /** Sets the SQLite file; it is created with its directories if necessary. Required. */
        public Builder database(Path database) {
            values.database = database;
            return this;
        }

        /** Adds a schema source. */
        public Builder schema(String sql) {
            return schema(values.schema.isEmpty() ? "schema" : "schema[" + values.schema.size() + "]", sql);
        }

        /** Adds a schema source with a name for error messages. */
        public Builder schema(String name, String sql) {
            return schema(new SchemaSource(name, sql));
        }

        /** Adds a schema source that may replace parts of others. */
        public Builder schema(SchemaSource source) {
            values.schema =
                    Stream.concat(values.schema.stream(), Stream.of(source)).toList();
            return this;
        }

        /**
         * Allows the schema to declare existing columns differently, which can change their values. Default: false; opening
         * then fails and lists the changes. A node that was never in a cluster also deletes the columns and tables that
         * are no longer declared. {@link Corrosion#plan} shows it in advance.
         */
        public Builder allowDestructiveSchema(boolean allowDestructiveSchema) {
            values.allowDestructiveSchema = allowDestructiveSchema;
            return this;
        }

        /**
         * Sets the name of the application, the same on all its instances and in all its releases. It tells a new release
         * of a table from another application's table of the same name, which is reported. Default: none.
         */
        public Builder application(@Nullable String application) {
            values.application = application == null ? "" : application;
            return this;
        }

        /** Sets the display name of this node. Default: {@code node}. */
        public Builder name(@Nullable String name) {
            values.name = name == null ? OptionValues.DEFAULT_NAME : name;
            return this;
        }

        /**
         * Sets the region of this node, for example a data centre: the same text on nodes that are near each other, of
         * at most {@link Member#MAX_REGION_BYTES} in UTF-8.
         * Changes are sent to each region once and distributed within it. Default: determined by round-trip times, in
         * clusters with more than 16 members.
         */
        public Builder region(@Nullable String region) {
            values.region = region == null ? "" : region;
            return this;
        }

        /** Sets {@link Cluster#host()}. */
        public Builder host(@Nullable String host) {
            values.host = host;
            return this;
        }

        /** Sets {@link Cluster#port()}. */
        public Builder port(@Nullable Integer port) {
            values.port = port;
            return this;
        }

        /** Sets {@link Cluster#advertisedHost()}. */
        public Builder advertisedHost(@Nullable String advertisedHost) {
            values.advertisedHost = advertisedHost;
            return this;
        }

        /** Sets {@link Cluster#bootstrap()}. */
        public Builder bootstrap(List<String> bootstrap) {
            return bootstrap(bootstrap, null);
        }

        /** Sets the seed nodes together with {@link Cluster#readyNodes()}, so that other seed nodes replace both. */
        @Internal
        public Builder bootstrap(List<String> bootstrap, @Nullable String readyNodes) {
            values.bootstrap = List.copyOf(bootstrap);
            values.readyNodes = readyNodes;
            return this;
        }

        /** Sets {@link Cluster#networks()}. Default: none. */
        public Builder networks(List<IpNetwork> networks) {
            values.networks = List.copyOf(networks);
            return this;
        }

        /** Sets the secret shared by all nodes of the cluster. Without one, a node admits only those of this user on this machine. */
        public Builder secret(@Nullable String secret) {
            values.secret = secret;
            return this;
        }

        /**
         * Sets secrets that are accepted from members besides {@link #secret}. To replace a secret without downtime,
         * restart every node three times: with the new secret accepted, then with the new secret as its own and the old
         * one accepted, then without the old one. Default: none.
         */
        public Builder acceptedSecrets(List<String> acceptedSecrets) {
            values.acceptedSecrets = List.copyOf(acceptedSecrets);
            return this;
        }

        /**
         * Sets the source of the node's key, its certificate and the trusted authorities, instead of a secret. They may
         * be replaced while the node runs. See {@link CertificateSource#files}.
         */
        public Builder certificates(@Nullable CertificateSource certificates) {
            values.certificates = certificates;
            return this;
        }

        /**
         * Sets the revoked nodes and certificates, whose links are closed or refused: actor ids, hexadecimal serial
         * numbers of certificates, or SHA-256 fingerprints of certificates. Default: none.
         */
        public Builder revoked(List<String> revoked) {
            values.revoked = List.copyOf(revoked);
            return this;
        }

        /**
         * Sets a file with further entries of {@link #revoked}, one per line, with comments after {@code #}. Changes
         * take effect within {@link CertificateSource#CHECK_SECONDS} seconds. Default: none.
         */
        public Builder revokedFile(@Nullable Path revokedFile) {
            values.revokedFile = revokedFile;
            return this;
        }

        /** Sets the write rules. Default: every member may write to every table. */
        public Builder writeRules(List<WriteRule> writeRules) {
            values.writeRules = List.copyOf(writeRules);
            return this;
        }

        /**
         * Keeps a node with seed nodes {@linkplain Corrosion#unavailable unavailable} after each start until it is synced.
         * Default: only a new node waits, and looks for a member with data for 5 s.
         *
         * @param timeout how long to look for a member with data; it does not limit the copying
         */
        public Builder waitForSync(@Nullable Duration timeout) {
            values.waitForSync = timeout;
            return this;
        }

        /** Sets the interval of anti-entropy. Default: 5 s. */
        public Builder syncInterval(Duration syncInterval) {
            values.syncInterval = syncInterval;
            return this;
        }

        /**
         * Keeps the identity of a database that was copied, moved to another disk or restored from a backup, instead of
         * assigning a new one. Default: false. Only correct if the original is gone for good and was not written to
         * after the copy was made: otherwise two nodes, or one node twice, use the same version for different
         * transactions.
         */
        public Builder keepIdentity(boolean keepIdentity) {
            values.keepIdentity = keepIdentity;
            return this;
        }

        /**
         * Sets how long the record of a deleted row is kept at least. It is also kept until all members have received
         * it. A node that was away for longer and has missed the deletion takes over a copy of a member's database and
         * merges what the copy lacks into it. Default: 24 h.
         */
        public Builder tombstoneRetention(Duration tombstoneRetention) {
            values.tombstoneRetention = tombstoneRetention;
            return this;
        }

        /**
         * Sets the interval of the comparisons of all rows with those of another node, which find and repair rows that
         * differ although both nodes have the same versions; zero disables them. Default: 10 min.
         */
        public Builder verifyInterval(Duration verifyInterval) {
            values.verifyInterval = verifyInterval;
            return this;
        }

        /**
         * Limits the bytes sent per second for changes and snapshots: half for pushing new changes, half for nodes that
         * catch up, so that neither starves the other. Only a single row larger than an eighth of the limit exceeds it
         * for one second. Default: 128 MiB; minimum: 1 MiB.
         */
        public Builder maxBytesPerSecond(long maxBytesPerSecond) {
            values.maxBytesPerSecond = maxBytesPerSecond;
            return this;
        }

        /** Sets which of the last writes survive a power failure. Default: {@link Synchronous#FULL}. */
        public Builder synchronous(Synchronous synchronous) {
            values.synchronous = synchronous;
            return this;
        }

        /** Sets how long a write may wait and run before it is rolled back. The wait for its flush gets this time again. Default: 30 s. */
        public Builder writeTimeout(Duration writeTimeout) {
            values.writeTimeout = writeTimeout;
            return this;
        }

        /** Sets how long a query may wait and run. Default: 30 s. */
        public Builder queryTimeout(Duration queryTimeout) {
            values.queryTimeout = queryTimeout;
            return this;
        }

        /** Sets the parameters of membership. Default: {@link MembershipOptions#DEFAULT}. */
        public Builder membership(MembershipOptions membership) {
            values.membership = membership;
            return this;
        }

        /** Sets the limits of subscriptions. Default: {@link SubscriptionLimits#DEFAULT}. */
        public Builder subscriptions(SubscriptionLimits subscriptions) {
            values.subscriptions = subscriptions;
            return this;
        }

        /**
         * Sets the cluster id, which distinguishes clusters that could reach each other; see {@link Cluster}. Default:
         * empty.
         */
        public Builder clusterId(@Nullable String clusterId) {
            values.clusterId = clusterId == null ? "" : clusterId;
            return this;
        }

        /**
         * Returns the options.
         *
         * @throws IllegalArgumentException if a value is invalid
         */
        public CorrosionOptions build() {
            return new CorrosionOptions(values.copy());
        }
    }
}
