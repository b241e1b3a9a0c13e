package dev.corrosion.spring.position;

import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Binds the meter of the waits for positions. docs/reference/metrics.md describes it. */
public final class PositionMetrics implements MeterBinder {

    private final WaitCounts counts;

    public PositionMetrics(WaitCounts counts) {
        this.counts = counts;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        for (boolean completed : List.of(true, false)) {
            FunctionTimer.builder(
                            "corrosion.position.wait",
                            counts,
                            all -> all.count(completed),
                            all -> all.nanos(completed),
                            TimeUnit.NANOSECONDS)
                    .tag("result", completed ? "completed" : "failed")
                    .description("Requests that have waited for the writes of their client")
                    .register(registry);
        }
    }
}
