package dev.corrosion.discovery.registration;

import static dev.corrosion.client.traffic.TrafficRule.CHECK;

import dev.corrosion.Corrosion;
import dev.corrosion.Internal;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.TableUpdate;
import dev.corrosion.client.traffic.Target.Instance;
import dev.corrosion.client.traffic.TrafficRule;
import dev.corrosion.discovery.catalog.Columns;
import dev.corrosion.discovery.writer.CatalogWrite;
import dev.corrosion.discovery.writer.Reconciler;
import dev.corrosion.discovery.writer.WantedRow;
import dev.corrosion.internal.MemberQuery;
import dev.corrosion.internal.ModuleSql;
import dev.corrosion.internal.Pool;
import dev.corrosion.spring.internal.NodeLifecycle;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;

/**
 * Gives each instance that a traffic rule names a row in {@code checks}, critical if the rule drains. Lookups read only these rows, so a
 * rule also holds for callers, agents and tokens that do not know its table.
 *
 * <p>A node writes the rows at once for a rule that it has written, and for its own instances. All others look after a random delay,
 * so that few of them repair the same difference. A row bears the ID of its writer, so that it is reaped if no node remains that applies rules.
 */
@Internal
public final class TrafficRuleWriter implements AutoCloseable {

    private static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
    private static final long MILLIS_PER_MEMBER = 20;

    /** The reason for a comparison. */
    private enum Cause {
        OWN_RULE,
        OWN_INSTANCES,
        REPAIR
    }

    private final Corrosion corrosion;
    private final Reconciler<Cause> own;

    /** Has its own queue, since a change of this node must not shorten the delay of a repair. */
    private final Reconciler<Cause> repairs;

    private final Disposable.Swap instanceUpdates = Disposables.swap();
    private final Disposable.Composite tasks = Disposables.composite(instanceUpdates);

    /**
     * Delay of the next repair. Apart from its random part, it is 20 times the duration of the last comparison, so that a
     * large catalogue does not keep a core busy.
     */
    private volatile Duration repairDelay = Duration.ofMillis(MILLIS_PER_MEMBER);

    /** Used by the scheduler only, like the field below. */
    private int members = 1;

    private boolean watching;

    /** Starts to follow the rules. Does not take ownership of {@code corrosion}. */
    public TrafficRuleWriter(Corrosion corrosion) {
        this.corrosion = corrosion;
        Scheduler scheduler = Pool.scheduler("corrosion-traffic-rules", 1);
        this.own = new Reconciler<>(
                "traffic rules",
                scheduler,
                (causes, all, requested) ->
                        run(causes.contains(Cause.OWN_RULE) ? Cause.OWN_RULE : Cause.OWN_INSTANCES));
        this.repairs = new Reconciler<>(
                "traffic rules of other nodes", scheduler, (causes, all, requested) -> run(Cause.REPAIR));
        tasks.add(follow(TrafficRule.TABLE, update -> changed(isOwn(update) ? Cause.OWN_RULE : Cause.OWN_INSTANCES)));
        tasks.add(
                Flux.interval(Duration.ZERO, INTERVAL, Pool.elastic()).subscribe(tick -> changed(Cause.OWN_INSTANCES)));
    }

    @Override
    public void close() {
        tasks.dispose();
        own.stop();
        repairs.stop();
    }

    private Disposable follow(String table, Consumer<TableUpdate> handler) {
        return own.watch(() -> corrosion.updates(table), RETRY_DELAY, handler);
    }

    private boolean isOwn(TableUpdate update) {
        return corrosion.actorId().equals(update.actor());
    }

    private void changed(Cause cause) {
        if (cause != Cause.REPAIR) {
            own.compareLater(cause, Duration.ZERO);
        }
        repairs.compareLater(Cause.REPAIR, repairDelay);
    }

    private void run(Cause cause) {
        try {
            // A node that lags would undo the effect of rules that it has not received.
            if (cause != Cause.REPAIR || corrosion.syncState().hasCaughtUp()) {
                compare(cause);
            }
        } catch (RuntimeException e) {
            if (watching && !NodeLifecycle.isStopped(corrosion)) {
                throw e;
            }
            // No rule is known to be affected, so the retry needs no warning.
            (cause == Cause.REPAIR ? repairs : own).compareLater(cause, RETRY_DELAY);
        }
    }

    private void compare(Cause cause) {
        long start = System.nanoTime();
        List<TrafficRule> rules = TrafficRule.read(corrosion);
        watch(!rules.isEmpty());
        Map<String, Row> rows = new HashMap<>();
        ModuleSql.query(corrosion, Statement.of("SELECT * FROM checks WHERE check_id = ?", CHECK))
                .forEach(row -> rows.put(Columns.text(row, "instance_id"), row));
        CatalogWrite write = new CatalogWrite();
        if (!rules.isEmpty()) {
            put(rules, rows, cause, write);
        }
        if (cause != Cause.OWN_INSTANCES) {
            rows.values().forEach(write::deleteCheck);
        }
        if (cause == Cause.REPAIR) {
            long pause = Math.min(20 * TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start), INTERVAL.toMillis());
            long jitter = ThreadLocalRandom.current().nextLong(MILLIS_PER_MEMBER * members);
            repairDelay = Duration.ofMillis(pause + MILLIS_PER_MEMBER + jitter);
        }
        write.commit(corrosion);
    }

    /** Writes missing and outdated rows, and leaves in {@code rows} those that no rule needs. */
    private void put(List<TrafficRule> rules, Map<String, Row> rows, Cause cause, CatalogWrite write) {
        String self = corrosion.actorId().toString();
        Set<String> present = MemberQuery.DETAILS.read(corrosion).stream()
                .filter(member -> "ALIVE".equals(member.get("state")) || "SUSPECT".equals(member.get("state")))
                .map(member -> Columns.text(member, "id"))
                .collect(Collectors.toSet());
        members = Math.max(1, present.size());
        List<Instance> instances = Instance.read(corrosion);
        Map<String, TrafficRule> assigned = TrafficRule.assign(rules, instances);
        // The row of an instance that restarts stays, so that it gets no call before the next comparison.
        Set<String> absent =
                rules.stream().map(rule -> rule.target().instance()).collect(Collectors.toSet());
        for (Instance instance : instances) {
            absent.remove(instance.key());
            TrafficRule rule = assigned.get(instance.key());
            if (rule == null) {
                continue;
            }
            Row row = rows.remove(instance.key());

            if (cause != Cause.OWN_INSTANCES || self.equals(instance.row().get("node_id"))) {
                boolean hasWriter = row != null && present.contains(Columns.text(row, "node_id"));
                WantedRow check = check(instance, rule);
                write.reconcile(hasWriter ? check.setOnWrite("node_id", self) : check.set("node_id", self), row);
            }
        }
        rows.keySet().removeAll(absent);
    }

    /** SQLite formats the definition: lookups group instances by this text, so all versions must write the same. */
    private static WantedRow check(Instance instance, TrafficRule rule) {
        String target = rule.target().toString();
        return WantedRow.check(instance.key(), CHECK)
                .set("status", rule.share() == 0 ? "CRITICAL" : "PASSING")
                .set("output", rule.sentence())
                .setOnInsert("kind", "rule")
                .setOnWrite("definition", Statement.of("json_object('share', ?, 'target', ?)", rule.share(), target))
                .setOnWrite("updated_at", Statement.of("unixepoch() * 1000"));
    }

    /**
     * Follows {@code services} and {@code checks} only while rules exist, so that registrations cause no work here
     * otherwise.
     */
    private void watch(boolean wanted) {
        if (wanted != watching) {
            watching = wanted;
            instanceUpdates.update(wanted ? followInstances() : null);
        }
    }

    private Disposable followInstances() {
        return Disposables.composite(
                follow("services", update -> changed(isOwn(update) ? Cause.OWN_INSTANCES : Cause.REPAIR)),
                follow("checks", update -> {
                    if (update.key().contains(CHECK)) {
                        changed(Cause.REPAIR);
                    }
                }));
    }
}
