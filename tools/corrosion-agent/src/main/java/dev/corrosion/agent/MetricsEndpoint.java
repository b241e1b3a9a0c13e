package dev.corrosion.agent;

import dev.corrosion.http.ApiExtension;
import dev.corrosion.http.ApiResponse;
import dev.corrosion.spring.CorrosionDatabases;
import dev.corrosion.spring.actuate.CorrosionMetrics;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /v1/metrics}: the metrics of the node and its process in the text format of Prometheus. They are registered by the
 * first request, so that an agent that nobody scrapes does not keep them.
 */
final class MetricsEndpoint implements ApiExtension, AutoCloseable {

    private static final String PATH = "/v1/metrics";
    private static final String TYPE = "text/plain; version=0.0.4; charset=utf-8";
    private static final int OK = 200;

    private final CorrosionDatabases databases;
    private final List<MeterBinder> others;
    private @Nullable JvmGcMetrics collections;
    private @Nullable PrometheusMeterRegistry registry;

    /** @param others meters in addition to those of the node and its process */
    MetricsEndpoint(CorrosionDatabases databases, List<MeterBinder> others) {
        this.databases = databases;
        this.others = others;
    }

    @Override
    public boolean isForAllLocalUsers() {
        return true;
    }

    @Override
    public List<String> roots() {
        return List.of(PATH);
    }

    @Override
    public boolean needsData(String method, String path) {
        return false;
    }

    @Override
    public ApiResponse answer(Call call) {
        call.require("GET", PATH);
        byte[] text = registry().scrape(TYPE).getBytes(StandardCharsets.UTF_8);
        return new ApiResponse(OK, Map.of("content-type", TYPE), new ApiResponse.Content(text));
    }

    private synchronized PrometheusMeterRegistry registry() {
        PrometheusMeterRegistry known = registry;
        if (known == null) {
            known = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
            new CorrosionMetrics(databases.global(), databases.named()).bindTo(known);
            new JvmMemoryMetrics().bindTo(known);
            new JvmThreadMetrics().bindTo(known);
            new ProcessorMetrics().bindTo(known);
            new UptimeMetrics().bindTo(known);
            new FileDescriptorMetrics().bindTo(known);
            collections = new JvmGcMetrics();
            collections.bindTo(known);
            for (MeterBinder other : others) {
                other.bindTo(known);
            }
            registry = known;
        }
        return known;
    }

    @Override
    public synchronized void close() {
        if (collections != null && registry != null) {
            collections.close();
            registry.close();
        }
    }
}
