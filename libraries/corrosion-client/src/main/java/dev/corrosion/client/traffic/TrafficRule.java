package dev.corrosion.client.traffic;

import static dev.corrosion.client.traffic.Target.text;

import dev.corrosion.Corrosion;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.client.traffic.Target.Instance;
import dev.corrosion.internal.ModuleSql;
import dev.corrosion.internal.Texts;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A row of the table {@code traffic_rules} that has an effect.
 *
 * @param key as it was written, perhaps by SQL in another spelling
 * @param share of the calls, in hundredths of a percent; 0 drains
 * @param seen the latest {@code updatedAt} that was known when it was checked that an instance remains; the highest value if it was not
 * @param sentence what, who, why and until when, without a full stop
 */
public record TrafficRule(List<?> key, Target target, int share, long updatedAt, long seen, String sentence) {

    public static final String TABLE = "traffic_rules";

    /** ID of the row in {@code checks} by which a rule acts on an instance. */
    public static final String CHECK = "_traffic_rule";

    /** Further rules have no effect. */
    public static final int MAX = 256;

    /** In the order of precedence. */
    private static final Statement ALL = Statement.of("""
            SELECT namespace, service, instance, machine, version, seen, expires_at, substr(set_by, 1, 100) AS set_by,
                substr(reason, 1, 200) AS reason, CAST(updated_at AS INTEGER) AS updated,
                iif(share = 0, 0, max(1, CAST(round(share * 100) AS INTEGER))) AS points
            FROM traffic_rules WHERE share BETWEEN 0 AND 100 AND length(namespace || service || instance || machine || version) < 1000
            ORDER BY share > 0, updated DESC, 1, 2, 3, 4, 5 LIMIT ?""", MAX);

    /** Returns the rules that drain, then the others; each the latest first. */
    public static List<TrafficRule> read(Corrosion corrosion) {
        return ModuleSql.query(corrosion, ALL).stream().map(TrafficRule::of).toList();
    }

    private static TrafficRule of(Row row) {
        Target target = Target.of(kind -> text(row, kind));
        int share = (int) row.getLong("points");
        String percent = BigDecimal.valueOf(share, 2).stripTrailingZeros().toPlainString();
        String until = row.get("expires_at") instanceof Long time && time >= 1_000_000_000
                ? Instant.ofEpochSecond(time < 1_000_000_000_000L ? time : time / 1000)
                        .toString()
                : text(row, "expires_at").matches("\\d{4}-.{5,30}") ? text(row, "expires_at") : "it is resumed";
        String sentence = (share == 0 ? "Drained" : "Given " + percent + "% of the calls") + " " + target
                + (text(row, "set_by").isEmpty() ? "" : " by " + text(row, "set_by")) + " until " + until
                + (text(row, "reason").isEmpty() ? "" : ": " + text(row, "reason"));
        long seen = row.get("seen") instanceof Long time ? time : Long.MAX_VALUE;
        return new TrafficRule(
                row.values().subList(0, 5), target, share, row.getLong("updated"), seen, Texts.oneLine(sentence));
    }

    /**
     * Returns the rule that acts on each instance, by key. If rules that were checked without knowledge of each other, as in a
     * partition, drain a whole service, the latest of them does not act on that service.
     */
    public static Map<String, TrafficRule> assign(List<TrafficRule> rules, List<Instance> instances) {
        Map<String, TrafficRule> assigned = new HashMap<>();
        for (List<Instance> service : instances.stream()
                .collect(Collectors.groupingBy(Instance::service))
                .values()) {
            List<TrafficRule> acting = new ArrayList<>(rules);
            acting.removeIf(rule -> service.stream().noneMatch(rule.target::matches));
            for (TrafficRule rule : List.copyOf(acting)) {
                if (acting.stream().anyMatch(rule::isConcurrentDrain) && drainAll(acting, service)) {
                    acting.remove(rule);
                }
            }
            for (Instance one : service) {
                acting.stream()
                        .filter(rule -> rule.target.matches(one))
                        .findFirst()
                        .ifPresent(rule -> assigned.put(one.key(), rule));
            }
        }
        return assigned;
    }

    private boolean isConcurrentDrain(TrafficRule other) {
        return share == 0 && other.share == 0 && !equals(other) && other.updatedAt > seen && updatedAt > other.seen;
    }

    private static boolean drainAll(List<TrafficRule> rules, List<Instance> service) {
        return service.stream()
                .filter(one -> "UP".equals(one.row().get("status")))
                .allMatch(one -> rules.stream().anyMatch(rule -> rule.share == 0 && rule.target.matches(one)));
    }
}
