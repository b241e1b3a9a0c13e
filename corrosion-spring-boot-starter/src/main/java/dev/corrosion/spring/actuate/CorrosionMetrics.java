package dev.corrosion.spring.actuate;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionObserver;
import dev.corrosion.NodeMetric;
import dev.corrosion.Timing;
import dev.corrosion.internal.DatabaseNames;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Binds the meters of the node. docs/reference/metrics.md describes them. */
public final class CorrosionMetrics implements MeterBinder {

    /** Histogram buckets of all timers. There are few, because each bucket is a time series. */
    static final Duration[] BUCKETS = {
        Duration.ofNanos(250_000),
        Duration.ofMillis(1),
        Duration.ofMillis(5),
        Duration.ofMillis(10),
        Duration.ofMillis(25),
        Duration.ofMillis(50),
        Duration.ofMillis(100),
        Duration.ofMillis(250),
        Duration.ofSeconds(1),
        Duration.ofSeconds(5),
        Duration.ofSeconds(30),
        Duration.ofMinutes(5)
    };

    private final Corrosion global;
    private final Map<String, Corrosion> named;

    /** Strong references, because meters hold their source only weakly. */
    private final List<RecentMetrics> bound = new CopyOnWriteArrayList<>();

    /** Creates the meters of several databases. Unless there are no named ones, each meter has the tag {@code database}. */
    public CorrosionMetrics(Corrosion global, Map<String, Corrosion> named) {
        this.global = global;
        this.named = Map.copyOf(named);
    }

    /**
     * @throws dev.corrosion.CorrosionException if {@link dev.corrosion.Operations#MAX_OBSERVERS} registries are bound
     *     already
     */
    @Override
    public void bindTo(MeterRegistry registry) {
        // Prometheus needs the same tags on all meters of one name.
        bind(global, named.isEmpty() ? Tags.empty() : Tags.of("database", DatabaseNames.GLOBAL), registry);
        named.forEach((name, corrosion) -> bind(corrosion, Tags.of("database", name), registry));
    }

    private void bind(Corrosion corrosion, Tags database, MeterRegistry registry) {
        RecentMetrics recent = new RecentMetrics(
                () -> corrosion.operations().metrics(), registry.config().clock());
        bound.add(recent);
        Set<String> registered = ConcurrentHashMap.newKeySet();
        for (NodeMetric metric : corrosion.operations().metrics()) {
            registered.add(metric.id());
            register(metric, database, recent, registry);
        }
        Map<Timing, Timer> timers = new EnumMap<>(Timing.class);
        for (Timing timing : Timing.values()) {
            timers.put(timing, timer(timing, database, registry));
        }
        corrosion.operations().observe(new CorrosionObserver() {
            @Override
            public void took(Timing what, long nanos) {
                Timer timer = timers.get(what);
                if (timer != null) {
                    timer.record(nanos, TimeUnit.NANOSECONDS);
                }
            }

            @Override
            public void counted(NodeMetric counter) {
                // Micrometer warns of a meter that is registered twice.
                if (registered.add(counter.id())) {
                    register(counter, database, recent, registry);
                }
            }
        });
    }

    private static void register(NodeMetric metric, Tags database, RecentMetrics recent, MeterRegistry registry) {
        String id = metric.id();
        if (metric.kind() == NodeMetric.Kind.COUNTER) {
            FunctionCounter.builder(metric.name(), recent, values -> values.counter(id))
                    .tags(tags(metric.tags()))
                    .tags(database)
                    .description(metric.description())
                    .baseUnit(unit(metric))
                    .register(registry);
        } else {
            Gauge.builder(metric.name(), recent, values -> values.gauge(id))
                    .tags(tags(metric.tags()))
                    .tags(database)
                    .description(metric.description())
                    .baseUnit(unit(metric))
                    .strongReference(true)
                    .register(registry);
        }
    }

    private static @Nullable String unit(NodeMetric metric) {
        return metric.unit().isEmpty() ? null : metric.unit();
    }

    private static Timer timer(Timing timing, Tags database, MeterRegistry registry) {
        return Timer.builder(timing.meter())
                .tags(tags(timing.tags()))
                .tags(database)
                .description(timing.description())
                .serviceLevelObjectives(BUCKETS)
                .register(registry);
    }

    private static Tags tags(Map<String, String> tags) {
        return Tags.of(tags.entrySet().stream()
                .map(tag -> Tag.of(tag.getKey(), tag.getValue()))
                .toList());
    }
}
