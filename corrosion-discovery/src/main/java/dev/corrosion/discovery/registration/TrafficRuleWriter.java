package dev.corrosion.discovery.registration;

import static dev.corrosion.client.traffic.TrafficRule.CHECK;

import dev.corrosion.Corrosion;
import dev.corrosion.Internal;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.TableUpdate;
import dev.corrosion.client.traffic.Target.Instance;
import dev.corrosion.client.traffic.TrafficRule;
import dev.corrosion.discovery.CatalogTables;
import dev.corrosion.discovery.catalog.Columns;
import dev.corrosion.internal.Pool;
import dev.corrosion.spring.internal.NodeLifecycle;
import dev.corrosion.sql.MemberQueries;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;
import reactor.util.retry.Retry;

/**
 * Gives each instance that a traffic rule names a row in {@code checks}, critical if the rule drains. Lookups read only these rows, so a
 * rule also holds for callers, agents and tokens that do not know its table.
 *
 * <p>A node writes the rows at once for a rule that it has written, and for its own instances. All others look after a random delay,
 * so that few of them repair the same difference. Only its own node writes the row of an instance of Consul's API, since an earlier
 * version would delete it each time. A row bears the ID of its writer, so that it is reaped if only earlier versions remain.
 */
@Internal
public final class TrafficRuleWriter implements AutoCloseable {

    private static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
    private static final long MILLIS_PER_MEMBER = 20;

    private static final String PUT = """
            INSERT INTO checks (instance_id, check_id, node_id, kind, status, output, definition, updated_at)
            VALUES (?, ?, ?, 'rule', ?, ?, json_object('share', ?, 'target', ?), unixepoch() * 1000)
            ON CONFLICT DO UPDATE SET node_id = excluded.node_id,
                status = excluded.status, output = excluded.output, definition = excluded.definition, updated_at = excluded.updated_at""";

    private static final String DELETE = "DELETE FROM checks WHERE instance_id = ? AND check_id = ?";

    private static final Logger log = LoggerFactory.getLogger(TrafficRuleWriter.class);

    /** The reason for a comparison. */
    private enum Cause {
        OWN_RULE,
        OWN_INSTANCES,
        REPAIR
    }

    private final Corrosion corrosion;
    private final Scheduler scheduler = Pool.scheduler("corrosion-traffic-rules", 1);
    private final Set<Cause> scheduled = ConcurrentHashMap.newKeySet();
    private final Disposable.Swap instanceUpdates = Disposables.swap();
    private final Disposable.Composite tasks = Disposables.composite(instanceUpdates);

    /**
     * Least delay of a repair. It is 20 times the duration of the last comparison, so that a large catalogue does not
     * keep a core busy.
     */
    private volatile long pauseMillis;

    private volatile int members = 1;

    /** Used by the scheduler only. */
    private boolean watching;

    private boolean failing;

    /** Starts to follow the rules. Does not take ownership of {@code corrosion}. */
    public TrafficRuleWriter(Corrosion corrosion) {
        this.corrosion = corrosion;
        tasks.add(updates(TrafficRule.TABLE)
                .subscribe(update -> changed(isOwn(update) ? Cause.OWN_RULE : Cause.OWN_INSTANCES)));
        tasks.add(
                Flux.interval(Duration.ZERO, INTERVAL, Pool.elastic()).subscribe(tick -> changed(Cause.OWN_INSTANCES)));
    }

    @Override
    public void close() {
        tasks.dispose();
    }

    private Flux<TableUpdate> updates(String table) {
        return Flux.defer(() -> corrosion.updates(table))
                .repeatWhen(ends -> ends.delayElements(RETRY_DELAY))
                .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, RETRY_DELAY));
    }

    private boolean isOwn(TableUpdate update) {
        return corrosion.actorId().equals(update.actor());
    }

    private void changed(Cause cause) {
        if (cause != Cause.REPAIR) {
            schedule(cause, 0);
        }
        long jitter = ThreadLocalRandom.current().nextLong(MILLIS_PER_MEMBER * members);
        schedule(Cause.REPAIR, Math.min(pauseMillis, INTERVAL.toMillis()) + MILLIS_PER_MEMBER + jitter);
    }

    private void schedule(Cause cause, long millis) {
        if (!tasks.isDisposed() && scheduled.add(cause)) {
            scheduler.schedule(() -> run(cause), millis, TimeUnit.MILLISECONDS);
        }
    }

    private void run(Cause cause) {
        scheduled.remove(cause);
        try {
            // A node that lags would undo the effect of rules that it has not received.
            if (!tasks.isDisposed()
                    && (cause != Cause.REPAIR || corrosion.syncState().hasCaughtUp())) {
                compare(cause);
            }
            failing = false;
        } catch (RuntimeException e) {
            if (!failing && watching && !tasks.isDisposed() && !NodeLifecycle.isStopped(corrosion)) {
                log.warn("Failed to apply the traffic rules to the table checks; retrying every {}", RETRY_DELAY, e);
            }
            failing = true;
            schedule(cause, RETRY_DELAY.toMillis());
        }
    }

    private void compare(Cause cause) {
        long start = System.nanoTime();
        List<TrafficRule> rules = TrafficRule.read(corrosion);
        watch(!rules.isEmpty());
        Map<String, Row> rows = new HashMap<>();
        corrosion
                .query(Statement.of("SELECT * FROM checks WHERE check_id = ?", CHECK))
                .forEach(row -> rows.put(Columns.text(row, "instance_id"), row));
        List<Statement> statements = new ArrayList<>();
        if (!rules.isEmpty()) {
            put(rules, rows, cause, statements);
        }
        if (cause != Cause.OWN_INSTANCES) {
            rows.values().forEach(row -> statements.add(Statement.of(DELETE, row.get("instance_id"), CHECK)));
        }
        pauseMillis = 20 * TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
        if (!statements.isEmpty()) {
            corrosion.write(statements.toArray(Statement[]::new));
        }
    }

    /** Adds the statements that write missing and outdated rows, and leaves in {@code rows} those that no rule needs. */
    private void put(List<TrafficRule> rules, Map<String, Row> rows, Cause cause, List<Statement> statements) {
        String self = corrosion.actorId().toString();
        Set<String> present = corrosion.query(MemberQueries.STATES).stream()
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
            String status = rule.share() == 0 ? "CRITICAL" : "PASSING";
            boolean right = row != null
                    && status.equals(row.get("status"))
                    && rule.sentence().equals(row.get("output"))
                    && (self.equals(row.get("node_id")) || present.contains(Columns.text(row, "node_id")));
            boolean mayWrite = self.equals(instance.row().get("node_id"))
                    || (cause != Cause.OWN_INSTANCES
                            && !CatalogTables.API.equals(instance.row().get("source")));
            if (!right && mayWrite) {
                String named = rule.target().toString();
                statements.add(
                        Statement.of(PUT, instance.key(), CHECK, self, status, rule.sentence(), rule.share(), named));
            }
        }
        rows.keySet().removeAll(absent);
    }

    /**
     * Follows {@code services} and {@code checks} only while rules exist, so that registrations cause no work here
     * otherwise.
     */
    private void watch(boolean wanted) {
        if (wanted != watching) {
            watching = wanted;
            Flux<Cause> services =
                    updates("services").map(update -> isOwn(update) ? Cause.OWN_INSTANCES : Cause.REPAIR);
            Flux<Cause> checks = updates("checks")
                    .filter(update -> update.key().contains(CHECK))
                    .map(update -> Cause.REPAIR);
            instanceUpdates.update(wanted ? Flux.merge(services, checks).subscribe(this::changed) : null);
        }
    }
}
