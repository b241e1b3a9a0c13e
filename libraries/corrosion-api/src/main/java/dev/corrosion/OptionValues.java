package dev.corrosion;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The values of {@link CorrosionOptions}, with their defaults and rules. A builder changes its own instance; options have a checked copy. */
final class OptionValues implements Cloneable {

    static final String DEFAULT_NAME = "node";

    private static final int MAX_PORT = 65_535;

    @Nullable Path database;

    List<CorrosionOptions.SchemaSource> schema = List.of();
    boolean allowDestructiveSchema;
    String name = DEFAULT_NAME;
    String application = "";

    @Nullable Duration waitForSync;

    String region = "";
    String clusterId = "";

    @Nullable String host;

    @Nullable Integer port;

    @Nullable String advertisedHost;

    List<String> bootstrap = List.of();

    @Nullable String readyNodes;

    List<IpNetwork> networks = List.of();

    @Nullable String secret;

    Duration syncInterval = Duration.ofSeconds(5);
    boolean keepIdentity;
    Synchronous synchronous = Synchronous.FULL;
    Duration writeTimeout = CorrosionOptions.DEFAULT_TIMEOUT;
    Duration queryTimeout = CorrosionOptions.DEFAULT_TIMEOUT;
    Duration tombstoneRetention = Duration.ofHours(24);
    Duration verifyInterval = Duration.ofMinutes(10);
    MembershipOptions membership = MembershipOptions.DEFAULT;
    long maxBytesPerSecond = CorrosionOptions.DEFAULT_MAX_BYTES_PER_SECOND;
    SubscriptionLimits subscriptions = SubscriptionLimits.DEFAULT;
    List<WriteRule> writeRules = List.of();
    List<String> acceptedSecrets = List.of();

    @Nullable CertificateSource certificates;

    List<String> revoked = List.of();

    @Nullable Path revokedFile;

    OptionValues copy() {
        try {
            return (OptionValues) clone();
        } catch (CloneNotSupportedException e) {
            throw new AssertionError(e);
        }
    }

    /** Checks the values, and replaces the secrets by the form in which they are used. */
    void check() {
        checkSecurity();
        Placeholder.refuse(clusterId, "corrosion.cluster.id");
        new OptionCheck("corrosion.node.")
                .atMostBytes("region", region, Member.MAX_REGION_BYTES)
                .require(
                        !region.startsWith(Member.FOUND_REGION),
                        "region",
                        region,
                        "must not begin with '" + Member.FOUND_REGION
                                + "', which is reserved for regions that the nodes find themselves: choose another name");
        new OptionCheck("corrosion.store.")
                .within(DurationRange.TIMEOUT, "write-timeout", writeTimeout)
                .within(DurationRange.TIMEOUT, "query-timeout", queryTimeout)
                .within(DurationRange.TIMEOUT, "tombstone-retention", tombstoneRetention);
        OptionCheck cluster = new OptionCheck("corrosion.cluster.")
                .atMostBytes("id", clusterId, CorrosionOptions.Cluster.MAX_ID_BYTES)
                .within(DurationRange.INTERVAL, "sync-interval", syncInterval)
                .zeroOrWithin(DurationRange.TIMEOUT, "verify-interval", verifyInterval)
                .require(
                        maxBytesPerSecond >= CorrosionOptions.LEAST_MAX_BYTES_PER_SECOND,
                        "max-bytes-per-second",
                        maxBytesPerSecond,
                        "must be at least 1 MiB (1MB) for nodes that catch up, not " + maxBytesPerSecond + " bytes");
        if (port != null) {
            cluster.atLeast("port", port, 0).atMost("port", port, MAX_PORT);
        }
    }

    private void checkSecurity() {
        secret = secret == null ? null : requireSecret(secret, "corrosion.security.secret");
        acceptedSecrets = acceptedSecrets.stream()
                .map(accepted -> requireSecret(accepted, "corrosion.security.accepted-secrets"))
                .toList();
        new OptionCheck("corrosion.security.")
                .require(
                        certificates == null || (secret == null && acceptedSecrets.isEmpty()),
                        "bundle",
                        "certificates",
                        "cannot be combined with corrosion.security.secret or accepted-secrets: a node cannot have both a"
                                + " cluster secret and certificates, so remove one of them, the same on all nodes")
                .require(
                        writeRules.size() <= WriteRule.MAX_RULES,
                        "write-rules",
                        writeRules.size() + " rules",
                        "must have at most " + WriteRule.MAX_RULES
                                + " rules: combine tables with the same writers in one rule");
        // Not through the check: Spring Boot would print the value of the property.
        if (acceptedSecrets.size() > CorrosionOptions.MAX_ACCEPTED_SECRETS) {
            throw new IllegalArgumentException(acceptedSecrets.size() + " accepted secrets, more than the maximum of "
                    + CorrosionOptions.MAX_ACCEPTED_SECRETS + ": remove those that no node uses any more");
        }
        if (secret == null && !acceptedSecrets.isEmpty()) {
            throw new IllegalArgumentException(
                    "accepted secrets are configured, but the node has no secret of its own: set corrosion.security.secret");
        }
    }

    private static String requireSecret(String text, String setting) {
        String secret = Secrets.requireClusterSecret(text, setting);
        if (secret.length() < CorrosionOptions.MIN_SECRET_LENGTH) {
            throw new UnusableSecretException(
                    setting,
                    "has " + secret.length() + " characters, but needs at least " + CorrosionOptions.MIN_SECRET_LENGTH
                            + ": " + Secrets.howToMakeKey());
        }
        return secret;
    }
}
