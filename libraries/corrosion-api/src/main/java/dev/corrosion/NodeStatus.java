package dev.corrosion;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Status of a node at one moment, for operators, health checks and meters.
 *
 * @param actorId identity of this node
 * @param name display name
 * @param address address at which the node listens for peers
 * @param startedAt time at which the node was opened
 * @param database path of the database file
 * @param databaseBytes size of the file including its WAL
 * @param security authentication of members: {@code secret}, {@code certificates} or {@code development}
 * @param members all members except this node
 * @param tables replicated tables
 * @param versions received versions by actor, including this node
 * @param subscriptions active subscriptions
 * @param counters monotonic counts since the node was opened, by {@link NodeMetric#id}
 * @param problems causes and remedies of what the node cannot do; empty if it works
 * @param warnings conditions that need attention although the node works
 * @param verifications last verification of each table
 * @param activity activity by component
 * @param certificates certificates of this node and its peers
 * @param software version of Corrosion; {@value #UNKNOWN_SOFTWARE} for a build without one
 */
public record NodeStatus(
        ActorId actorId,
        String name,
        InetSocketAddress address,
        Instant startedAt,
        Path database,
        long databaseBytes,
        String security,
        List<Member> members,
        List<String> tables,
        Map<ActorId, Versions> versions,
        List<Subscription> subscriptions,
        Map<String, Long> counters,
        List<String> problems,
        List<String> warnings,
        List<Verification> verifications,
        NodeActivity activity,
        Certificates certificates,
        String software) {

    /** Value for an unknown version of Corrosion. */
    public static final String UNKNOWN_SOFTWARE = "unknown";

    /**
     * Versions of one actor that this node has: 1 to {@code head}, without the gaps.
     *
     * @param head highest known version
     * @param gaps missing versions up to {@code head}
     * @param partial incomplete versions, in order; they are also in a gap
     */
    public record Versions(long head, List<Range> gaps, List<Partial> partial) {

        /** Returns the number of missing versions. */
        public long missing() {
            return gaps.stream().mapToLong(Range::size).sum();
        }
    }

    /**
     * Incomplete version.
     *
     * @param since time at which its first part was received
     */
    public record Partial(long version, Instant since) {}

    /** Versions from {@code first} to {@code last}, both inclusive. */
    public record Range(long first, long last) {

        public long size() {
            return last - first + 1;
        }
    }

    /**
     * Query that is kept up to date for its subscribers.
     *
     * @param sql text of the query
     * @param tables tables that it reads
     * @param rows number of rows in its current result
     * @param changeId ID of its last change
     * @param tier cost of keeping it up to date, see {@link SubscriptionPlan}
     * @param subscribers number of subscribers
     * @param evaluations number of complete and partial evaluations
     * @param evaluationTime total time of these evaluations
     */
    public record Subscription(
            String sql,
            List<String> tables,
            int rows,
            long changeId,
            int tier,
            int subscribers,
            long evaluations,
            Duration evaluationTime) {}

    /**
     * Comparison of a table's rows with those of another node.
     *
     * @param table name of the table
     * @param peer other node
     * @param at time of completion
     * @param rows number of compared rows
     * @param diverged number of rows that differed although both nodes had the same versions
     * @param repaired number of these rows that are equal now
     * @param note description of what could not be compared; empty if everything was
     */
    public record Verification(
            String table, ActorId peer, Instant at, long rows, long diverged, long repaired, String note) {}

    /**
     * Certificates in use.
     *
     * @param own certificate of this node; null if its transport has none
     * @param peers certificates that peers presented on their last link, for a few thousand peers at most
     */
    public record Certificates(@Nullable Certificate own, Map<ActorId, Certificate> peers) {

        /** No known certificates. */
        public static final Certificates NONE = new Certificates(null, Map.of());

        public Certificates {
            peers = Map.copyOf(peers);
        }
    }

    /**
     * Certificate of a node.
     *
     * @param subject distinguished name of its holder
     * @param serial hexadecimal serial number
     * @param fingerprint hexadecimal SHA-256 of the certificate
     * @param notBefore start of its validity
     * @param notAfter end of its validity
     */
    public record Certificate(String subject, String serial, String fingerprint, Instant notBefore, Instant notAfter) {}

    /**
     * Returns the number of present members, including this node, by version of Corrosion. Members that do not announce
     * theirs count as {@value #UNKNOWN_SOFTWARE}.
     */
    public Map<String, Long> membersBySoftware() {
        Map<String, Long> counts = new TreeMap<>();
        counts.put(software, 1L);
        members.stream()
                .filter(Member::isPresent)
                .map(member -> Objects.requireNonNullElse(member.software(), UNKNOWN_SOFTWARE))
                .forEach(version -> counts.merge(version, 1L, Long::sum));
        return counts;
    }

    /** Returns the number of missing versions of all actors. */
    public long missingVersions() {
        return versions.values().stream().mapToLong(Versions::missing).sum();
    }

    /**
     * Returns how many of the {@link #missingVersions} are no longer expected: this node is synced, and their authors have left or are
     * forgotten. They are still applied if a node with them returns.
     */
    public long lostVersions() {
        if (!activity.sync().synced()) {
            return 0;
        }
        Map<ActorId, Versions> former = new HashMap<>(versions);
        members.stream()
                .filter(member -> member.state() != Member.State.LEFT)
                .map(Member::id)
                .forEach(former::remove);
        return former.values().stream().mapToLong(Versions::missing).sum();
    }

    /** See {@link Corrosion#unavailable}. The reason is also the first of the {@link #warnings}. */
    public Optional<String> unavailable() {
        return activity.sync().unavailable();
    }
}
