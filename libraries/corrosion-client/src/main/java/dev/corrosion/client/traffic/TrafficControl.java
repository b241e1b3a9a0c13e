package dev.corrosion.client.traffic;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Statement;
import dev.corrosion.client.traffic.Target.Instance;
import dev.corrosion.internal.ModuleSql;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks and writes the rules of a target, for the command line and the console. Refuses with a {@link CorrosionException}. */
public record TrafficControl(Corrosion corrosion, Target target, String by, String reason) {

    private static final String PUT = """
            INSERT OR REPLACE INTO traffic_rules (namespace, service, instance, machine, version, share, set_by, reason, seen, updated_at, expires_at)
            VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?9, max(unixepoch() * 1000, coalesce(?9, 0) + 1), (unixepoch() + ?10) * 1000)""";

    private static final String CALLED =
            "SELECT instance_id, standing FROM service_instances WHERE callable AND standing <> 'OUT'";
    private static final String ACTING =
            "SELECT instance_id, output FROM checks WHERE check_id = '" + TrafficRule.CHECK + "'";

    public TrafficControl {
        require(!target.isEmpty(), "name a service, an instance or a machine");
        require(target.toString().length() < 1000, "the names are too long");
        // A node that only keeps the table for others has no index on it.
        String declared = "SELECT 1 FROM sqlite_schema WHERE name = 'corrosion_expiry_traffic_rules'";
        require(
                !ModuleSql.query(corrosion, Statement.of(declared)).isEmpty(),
                "this node knows no traffic rules; ask an agent of this version");
    }

    /**
     * Drains the target. Returns the rule.
     *
     * @param time if null, a version stays drained, since nobody has decided that it works. Other drains are for maintenance, and end
     *     after a day, so that a forgotten one does not take capacity for good.
     */
    public String drain(@Nullable String time, boolean force) {
        return set("0%", time == null && target.version().isEmpty() ? "24h" : time, force);
    }

    /**
     * Gives the target a share such as {@code 5%}, where 0% drains it. Returns the rule.
     *
     * @param time such as {@code 2h}; if null, the rule lasts until it is resumed
     */
    public String set(String share, @Nullable String time, boolean force) {
        require(share.matches("(100|\\d\\d?(\\.\\d\\d?)?)%"), "the share must be from 0% to 100%, such as 5% or 0.5%");
        require(
                time == null || time.matches("[1-9]\\d{0,3}[smhd]"),
                "the time must be a number with s, m, h or d, such as 2h");
        double percent = Double.parseDouble(share.replace("%", ""));
        List<TrafficRule> rules = TrafficRule.read(corrosion);
        List<TrafficRule> others =
                rules.stream().filter(rule -> !rule.target().equals(target)).toList();
        require(others.size() < TrafficRule.MAX, "there are " + TrafficRule.MAX + " rules; resume some first");
        if (!force) {
            List<Instance> all = Instance.read(corrosion);
            target.requireMatch(all);
            Map<String, String> called = texts(CALLED);
            Map<String, TrafficRule> acting = TrafficRule.assign(others, all);
            all.stream().collect(Collectors.groupingBy(Instance::service)).forEach((service, instances) -> {
                List<String> rest = keys(instances, false);
                String best = best(keys(instances, true), called);
                if (percent == 0 && best(rest, called).compareTo(best) < 0) {
                    throw new LikelyMistake("this would drain the last instance of " + service + " that is " + best);
                }
                var shares = rest.stream().map(acting::get).filter(Objects::nonNull);
                double sum =
                        percent + shares.distinct().mapToInt(TrafficRule::share).sum() / 100.0;
                if (!best.isEmpty() && percent > 0 && sum >= 100.005) {
                    throw new LikelyMistake("the shares of " + service + " would exceed 100%");
                }
            });
        }
        long seen = rules.stream().mapToLong(TrafficRule::updatedAt).max().orElse(0);
        Duration duration = time == null ? null : Duration.parse((time.endsWith("d") ? "P" : "PT") + time);
        var same = rules.stream().filter(rule -> rule.target().equals(target)).map(TrafficRule::key);
        write(Stream.concat(Stream.of(target.names()), same), percent, force ? null : seen, duration);
        var written =
                TrafficRule.read(corrosion).stream().filter(rule -> rule.key().equals(target.names()));
        return awaitEffect(Stream.concat(written.map(TrafficRule::sentence), adviceOnChangingId()));
    }

    /** An application that uses an agent has a random part in its default ID. */
    private Stream<String> adviceOnChangingId() {
        return Instance.read(corrosion).stream()
                .filter(one -> "client".equals(one.row().get("source")) && target.matches(one))
                .filter(one -> target.instance().matches(".+:[0-9a-f]{8}:\\d+"))
                .map(one -> "This ID changes at a restart; a rule for the instance "
                        + one.row().get("address") + " outlasts that");
    }

    /** Ends the rules that have the names of the target. Their rows stay for a day, since a deletion would beat a later write. */
    public String resume() {
        List<TrafficRule> all = TrafficRule.read(corrosion);
        var ended = all.stream().filter(rule -> target.includes(rule.target())).toList();
        String known = Target.list(all.stream().map(TrafficRule::target));
        require(!ended.isEmpty(), "no rule names " + target + ". There are: " + known);
        return end(ended);
    }

    /**
     * Ends the rules that drain instances of the target, whatever their names are.
     *
     * @param force whether to end a rule that drains other instances too
     */
    public String endDrains(boolean force) {
        List<Instance> all = Instance.read(corrosion);
        List<Instance> own = all.stream().filter(target::matches).toList();
        List<TrafficRule> drains = TrafficRule.read(corrosion).stream()
                .filter(rule -> rule.share() == 0 && own.stream().anyMatch(rule.target()::matches))
                .toList();
        require(!drains.isEmpty(), "no rule drains " + target);
        for (TrafficRule rule : drains) {
            List<String> others =
                    keys(all.stream().filter(rule.target()::matches).toList(), false);
            if (!force && !others.isEmpty()) {
                throw new LikelyMistake("this ends the rule for " + rule.target() + ", which also drains "
                        + Target.list(others.stream()));
            }
        }
        return end(drains);
    }

    private String end(List<TrafficRule> ended) {
        write(ended.stream().map(TrafficRule::key), null, null, Duration.ofDays(1));
        return awaitEffect(ended.stream().map(rule -> "Resumed " + rule.target()));
    }

    private void write(Stream<List<?>> keys, @Nullable Double share, @Nullable Long seen, @Nullable Duration time) {
        List<?> values =
                Arrays.<@Nullable Object>asList(share, by, reason, seen, time == null ? null : time.toSeconds());
        ModuleSql.write(
                corrosion,
                keys.distinct()
                        .map(key -> Statement.of(
                                PUT,
                                Stream.concat(key.stream(), values.stream()).toArray()))
                        .toArray(Statement[]::new));
    }

    private String awaitEffect(Stream<String> sentences) {
        String done = sentences.collect(Collectors.joining(". ", "", "."));
        for (long start = System.nanoTime(); ; LockSupport.parkNanos(50_000_000)) {
            List<Instance> all = Instance.read(corrosion);
            Map<String, TrafficRule> wanted = TrafficRule.assign(TrafficRule.read(corrosion), all);
            Map<String, String> acting = texts(ACTING);
            wanted.forEach(
                    (key, rule) -> acting.merge(key, rule.sentence(), (is, should) -> is.equals(should) ? null : is));
            List<String> late =
                    keys(all, true).stream().filter(acting::containsKey).toList();
            if (late.isEmpty()) {
                return done;
            }
            require(
                    System.nanoTime() - start < TimeUnit.SECONDS.toNanos(15),
                    done + " But that has no effect yet on " + Target.list(late.stream())
                            + ". An instance of Consul's API needs its own agent for it, which must run, be able to write, and have this version");
        }
    }

    private List<String> keys(List<Instance> instances, boolean named) {
        return instances.stream()
                .filter(one -> target.matches(one) == named)
                .map(Instance::key)
                .toList();
    }

    /** UP sorts above SUSPECT, and that above KEPT. */
    private static String best(List<String> keys, Map<String, String> standings) {
        return keys.stream()
                .map(key -> standings.getOrDefault(key, ""))
                .max(String::compareTo)
                .orElse("");
    }

    private Map<String, String> texts(String query) {
        Map<String, String> texts = new HashMap<>();
        ModuleSql.query(corrosion, Statement.of(query))
                .forEach(row -> texts.put(String.valueOf(row.get(0)), String.valueOf(row.get(1))));
        return texts;
    }

    static void require(boolean condition, String message) {
        if (!condition) {
            throw new CorrosionException(message);
        }
    }
}
