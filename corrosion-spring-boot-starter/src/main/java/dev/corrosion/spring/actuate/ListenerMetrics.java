package dev.corrosion.spring.actuate;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Statement;
import dev.corrosion.delivery.DeliveryTables;
import dev.corrosion.internal.ModuleSql;
import dev.corrosion.spring.listener.SharedCalls;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.concurrent.TimeUnit;

/** Binds the meters of listeners whose changes one instance handles. docs/reference/metrics.md describes them. */
public final class ListenerMetrics implements MeterBinder {

    private static final String LISTENER = "listener";

    private final Corrosion corrosion;
    private final SharedCalls calls;

    public ListenerMetrics(Corrosion corrosion, SharedCalls calls) {
        this.corrosion = corrosion;
        this.calls = calls;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        calls.observe(new SharedCalls.Observer() {
            @Override
            public void added(String listener) {
                register(listener, registry);
            }

            @Override
            public void called(String listener, long nanos, boolean completed) {
                timer(listener, completed, registry).record(nanos, TimeUnit.NANOSECONDS);
            }
        });
    }

    private void register(String listener, MeterRegistry registry) {
        Gauge.builder("corrosion.listener.waiting", () -> calls.waiting(listener))
                .tag(LISTENER, listener)
                .description("Changes that wait for a call, on any instance")
                .register(registry);
        Gauge.builder("corrosion.listener.failed", () -> failed(listener))
                .tag(LISTENER, listener)
                .description("Changes that were given up after failures")
                .register(registry);
        timer(listener, true, registry);
        timer(listener, false, registry);
    }

    private static Timer timer(String listener, boolean completed, MeterRegistry registry) {
        return Timer.builder("corrosion.listener.call")
                .tag(LISTENER, listener)
                .tag("result", completed ? "completed" : "failed")
                .description("Calls of the method")
                .serviceLevelObjectives(CorrosionMetrics.BUCKETS)
                .register(registry);
    }

    private double failed(String listener) {
        try {
            return ModuleSql.query(
                            corrosion,
                            Statement.of(
                                    "SELECT count(*) AS failed FROM " + DeliveryTables.FAILED
                                            + " WHERE listener = ? AND retry = 0",
                                    calls.storedName(listener)))
                    .get(0)
                    .getLong("failed");
        } catch (CorrosionException e) {
            return Double.NaN; // the node is closed
        }
    }
}
