package dev.corrosion.discovery;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;
import reactor.util.retry.Retry;

/**
 * Reads the catalogue from the database and follows its changes: instances and members. One query has the instances
 * with their critical checks, so that none is callable between the arrival of its row and that of its check.
 */
final class CatalogFeed {

    private static final Duration MIN_RETRY_DELAY = Duration.ofMillis(200);
    private static final Duration MAX_RETRY_DELAY = Duration.ofSeconds(10);

    /** Each group is one instance. With columns outside of an aggregate, the whole query would run after each change. */
    private static final String SERVICES = "SELECT "
            + Arrays.stream(ServiceRow.COLUMNS.split(", "))
                    .map(column ->
                            column.equals("instance_id") ? "s.instance_id" : "max(s." + column + ") AS " + column)
                    .collect(Collectors.joining(", "))
            + ", count(c.check_id) AS critical"
            + " FROM services s LEFT JOIN checks c ON c.instance_id = s.instance_id AND c.status = 'CRITICAL'"
            + " WHERE s.namespace = ? GROUP BY s.instance_id";

    private static final Statement MEMBERS = Statement.of(NodeAvailability.QUERY);

    private final Corrosion corrosion;
    private final DiscoveryOptions options;
    private final Statement services;
    private final InvalidRowLogger warnings = new InvalidRowLogger();

    CatalogFeed(Corrosion corrosion, DiscoveryOptions options) {
        this.corrosion = corrosion;
        this.options = options;
        this.services = Statement.of(SERVICES, options.namespace());
    }

    /** Reads the current catalogue. Blocks while SQLite runs the queries. */
    ServiceCatalog read() {
        CatalogBuilder builder = new CatalogBuilder(options, warnings, ServiceCatalog.EMPTY);
        builder.applyMembers(corrosion.query(MEMBERS));
        builder.applyServices(RowChanges.ofCompleteResult(corrosion.query(services)));
        return Objects.requireNonNull(builder.build());
    }

    /**
     * Emits the catalogue on subscription and after each change in the database, even if the change does not affect it.
     * Never completes: retries after errors, and resumes when a stopped node is started again.
     *
     * @param lastCatalog returns the last catalogue
     * @param onFailure called with the cause whenever changes cannot be followed
     */
    Flux<ServiceCatalog> follow(Supplier<ServiceCatalog> lastCatalog, Consumer<Throwable> onFailure) {
        return attempt(lastCatalog)
                .onErrorResume(RowChanges.NodeStoppedException.class, nodeStopped -> {
                    onFailure.accept(nodeStopped);
                    return Flux.empty();
                })
                .repeatWhen(
                        ends -> ends.concatMap(end -> corrosion.live(MEMBERS).take(1)))
                .retryWhen(Retry.backoff(Long.MAX_VALUE, MIN_RETRY_DELAY)
                        .maxBackoff(MAX_RETRY_DELAY)
                        .transientErrors(true)
                        .scheduler(Schedulers.boundedElastic()) // a retry reads the database
                        .doBeforeRetry(retry -> onFailure.accept(retry.failure())));
    }

    private Flux<ServiceCatalog> attempt(Supplier<ServiceCatalog> lastCatalog) {
        return Flux.defer(() -> {
            CatalogBuilder builder = new CatalogBuilder(options, warnings, lastCatalog.get());
            Flux<Runnable> instances =
                    RowChanges.subscribe(corrosion, services).map(step -> () -> builder.applyServices(step));
            Flux<Runnable> members = corrosion.live(MEMBERS).map(rows -> () -> builder.applyMembers(rows));
            // Live queries do not complete when the node stops.
            Flux<Runnable> rows = instances.concatWith(Flux.error(RowChanges.NodeStoppedException::new));
            return Flux.merge(rows, members).handle((change, out) -> {
                change.run();
                ServiceCatalog now = builder.build();
                if (now != null) {
                    out.next(now);
                }
            });
        });
    }

    /** Maps the result of an {@link InstanceQuery} to instances, in the order of the rows. */
    List<CorrosionServiceInstance> instances(List<Row> rows) {
        return rows.stream().map(this::instance).filter(Objects::nonNull).toList();
    }

    private @Nullable CorrosionServiceInstance instance(Row row) {
        try {
            ServiceRow read = ServiceRow.parse(row, new InvalidRowLogger());
            return read == null
                    ? null
                    : read.instance().withStanding(Standing.valueOf(String.valueOf(row.getString("standing"))));
        } catch (NoSuchElementException e) {
            throw new CorrosionException(
                    "An instance query must select all columns of healthy_instances or service_instances: "
                            + e.getMessage(),
                    e);
        }
    }
}
