package dev.corrosion;

import java.util.Map;

/**
 * Operations whose duration a node measures. Each has the name and at most one tag of a meter; several may share the
 * name.
 */
public enum Timing {
    /** Replication lag of pushed versions: from the commit at the author to the commit here, by their clocks. */
    REPLICATION_PUSHED("corrosion.replication.lag", "path", "pushed", "Replication lag"),

    /** Replication lag of versions fetched by anti-entropy. */
    REPLICATION_FETCHED("corrosion.replication.lag", "path", "fetched", "Replication lag"),

    /** Time that a local write waits for the writer. */
    COMMIT_WAIT("corrosion.commit.wait", "", "", "Write queue time"),

    /** Duration of a local write, including its wait. */
    COMMIT("corrosion.commit", "", "", "Write latency"),

    /** Duration of applying a batch of remote versions, including its wait. */
    APPLY("corrosion.apply", "", "", "Batch apply latency"),

    /** Comparison with a peer, without the fetches that follow. */
    SYNC_ROUND("corrosion.sync.round", "result", "completed", "Sync round duration"),

    /** Failed comparison with a peer. */
    SYNC_ROUND_FAILED("corrosion.sync.round", "result", "failed", "Sync round duration"),

    /** Fetch of missing versions from a peer, until they are applied. */
    SYNC_FETCH("corrosion.sync.fetch", "result", "completed", "Sync fetch duration"),

    /** Failed fetch; everything received until then is kept. */
    SYNC_FETCH_FAILED("corrosion.sync.fetch", "result", "failed", "Sync fetch duration"),

    /** Time from a commit until all affected queries are up to date. */
    SUBSCRIPTION_LAG("corrosion.subscription.lag", "", "", "Subscription lag"),

    /** Complete or partial evaluation of a subscribed query. */
    SUBSCRIPTION_EVALUATION("corrosion.subscription.evaluation", "", "", "Subscription query time");

    private final String meter;
    private final String tag;
    private final String value;
    private final String description;

    Timing(String meter, String tag, String value, String description) {
        this.meter = meter;
        this.tag = tag;
        this.value = value;
        this.description = description;
    }

    /** Returns the name of the meter. */
    public String meter() {
        return meter;
    }

    /** Returns the tag that distinguishes it from others with the same name; at most one entry. */
    public Map<String, String> tags() {
        return tag.isEmpty() ? Map.of() : Map.of(tag, value);
    }

    /** Returns a description in one line, the same for all with this name. */
    public String description() {
        return description;
    }
}
