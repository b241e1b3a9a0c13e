package dev.corrosion.discovery.eureka;

import com.sun.net.httpserver.Headers;
import dev.corrosion.Corrosion;
import dev.corrosion.OverloadedException;
import dev.corrosion.WriteResult;
import dev.corrosion.discovery.catalog.Catalog;
import dev.corrosion.discovery.catalog.LiveCatalog;
import dev.corrosion.discovery.catalog.RepeatedTask;
import dev.corrosion.http.ApiExtension;
import dev.corrosion.http.ApiResponse;
import dev.corrosion.internal.Pool;
import dev.corrosion.internal.Texts;
import dev.corrosion.spring.internal.NodeFollower;
import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Serves Eureka's HTTP API below {@code /eureka/}, so that its clients need only another URL. */
public final class EurekaApi implements ApiExtension, NodeFollower {

    /** Time for which the answer to a change is held back, so that the next lookup at this node shows it. */
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    /** Changes that may wait for the writer. They have threads of their own, so that lookups do not wait behind them. */
    private static final int MAX_WAITING = 256;

    private static final int WRITERS = 4;
    private static final Duration WARNING_INTERVAL = Duration.ofSeconds(10);

    /** Clients parse every body as an instance, even that of a 404. */
    private static final ApiResponse OK = withoutBody(200);

    private static final ApiResponse REGISTERED = withoutBody(204);
    private static final ApiResponse NOT_FOUND = withoutBody(404);

    private static final Logger log = LoggerFactory.getLogger(EurekaApi.class);

    private final LiveCatalog catalog;
    private final InstantSource clock;
    private final Listing listing;
    private final Readiness readiness;
    private final Changes changes;
    private final List<RepeatedTask> tasks;
    private final Scheduler writers = Pool.scheduler("corrosion-eureka-writer", WRITERS);
    private final Semaphore waiting = new Semaphore(MAX_WAITING);
    private volatile boolean used;
    private volatile boolean running;
    private volatile long nextWarning;

    /**
     * Creates the API of a node.
     *
     * @param hasSeeds whether the node expects other members
     * @param bridgeUrls Eureka servers with which to exchange instances; empty for none
     * @param clock measures durations, so it must be steady
     */
    public EurekaApi(
            Corrosion corrosion,
            LiveCatalog catalog,
            String namespace,
            boolean hasSeeds,
            List<URI> bridgeUrls,
            InstantSource clock) {
        this.catalog = catalog;
        this.clock = clock;
        this.listing = new Listing(namespace, clock, Runtime.getRuntime().maxMemory());
        this.readiness = new Readiness(corrosion, listing, hasSeeds, clock);
        Leases leases = new Leases(clock);
        Registry registry = new Registry(corrosion, namespace, leases, listing, InstantSource.system());
        this.changes = new Changes(registry, listing, leases, InstantSource.system());
        LeaseMonitor monitor = new LeaseMonitor(
                registry,
                listing,
                leases,
                new Agents(corrosion, namespace, InstantSource.system()),
                namespace,
                !bridgeUrls.isEmpty());
        RepeatedTask monitoring = repeated(
                "check the leases of Eureka's API",
                () -> catalog.followsCluster()
                        ? monitor.check(catalog.current(), used)
                        : monitor.pause(catalog.problem() != null));
        if (bridgeUrls.isEmpty()) {
            this.tasks = List.of(monitoring);
        } else {
            Bridge bridge = new Bridge(new EurekaServers(bridgeUrls), registry, listing, clock);
            this.tasks = List.of(monitoring, repeated("exchange instances with Eureka", () -> {
                if (catalog.followsCluster() || (catalog.problem() == null && catalog.isFromPeer())) {
                    bridge.exchange(update(false), catalog.followsCluster());
                }
                return Bridge.INTERVAL;
            }));
        }
    }

    @Override
    public Optional<String> problem() {
        return Optional.ofNullable(catalog.problem()).map(Throwable::getMessage);
    }

    @Override
    public boolean isForAllLocalUsers() {
        return true;
    }

    @Override
    public List<String> roots() {
        return List.of(Route.ROOT);
    }

    @Override
    public ApiResponse answer(Call call) {
        return Objects.requireNonNull(answerLater(call, name -> null).block());
    }

    @Override
    public @Nullable Mono<ApiResponse> answerWithoutBlocking(Call call, Headers headers) {
        Route route = route(call);
        if (!readiness.isSettled() || catalog.problem() != null) {
            return null;
        }
        if (route.kind() == Route.Kind.HEARTBEAT) {
            return listing.isAt(catalog.current()) && changes.renew(route.name(), call) ? Mono.just(OK) : null;
        }
        Listing.Kept kind = kept(route, headers);
        Document document = kind != null && listing.isAt(catalog.current()) ? listing.kept(kind) : null;
        boolean gzip = acceptsGzip(headers);
        return document != null && document.isReady(gzip) ? Mono.just(document.response(gzip)) : null;
    }

    @Override
    public Mono<ApiResponse> answerLater(Call call, Headers headers) {
        Route route = route(call);
        boolean reads = call.method().equals("GET");
        if (!catalog.isComplete()) {
            catalog.whenLoaded().onErrorComplete().block();
        }
        update(reads);
        if (reads) {
            return Mono.just(read(route, headers));
        }
        if (route.kind() == Route.Kind.HEARTBEAT && changes.renew(route.name(), call)) {
            return Mono.just(OK);
        }
        return change(route, call, headers);
    }

    /** @throws OverloadedException if the registry of this node would mislead */
    private Catalog update(boolean reads) {
        used = true;
        Catalog now = catalog.current();
        listing.update(now);
        if (!readiness.isSettled()) {
            readiness.require(reads);
            now = catalog.current();
            listing.update(now);
        }
        return now;
    }

    private static Route route(Call call) {
        for (String table : List.of("services", "checks")) {
            if (call.method().equals("GET")) {
                call.permissions().requireRead(table);
            } else {
                call.permissions().requireWrite(table);
            }
        }
        return Route.of(call.method(), call.path());
    }

    private static Listing.@Nullable Kept kept(Route route, Headers headers) {
        return route.kind() == Route.Kind.ALL || route.kind() == Route.Kind.DELTA
                ? new Listing.Kept(route.kind() == Route.Kind.DELTA, Format.accepted(headers.get("accept")))
                : null;
    }

    private static boolean acceptsGzip(Headers headers) {
        String encodings = headers.get("accept-encoding");
        return encodings != null && encodings.contains("gzip");
    }

    private ApiResponse read(Route route, Headers headers) {
        Listing.Kept kind = kept(route, headers);
        if (kind != null) {
            return listing.document(kind).response(acceptsGzip(headers));
        }
        Format format = Format.accepted(headers.get("accept"));
        Optional<Document> document =
                switch (route.kind()) {
                    case APPLICATION ->
                        Optional.of(listing.application(route.subject()))
                                .filter(entries -> !entries.isEmpty())
                                .map(entries -> Document.ofApplication(format, entries));
                    case INSTANCE ->
                        listing.application(route.subject()).stream()
                                .filter(entry -> entry.name().equals(route.name()))
                                .findFirst()
                                .map(entry -> Document.ofInstance(format, entry));
                    case INSTANCE_BY_ID ->
                        listing.select(entry -> entry.name().id().equals(route.id())).stream()
                                .findFirst()
                                .map(entry -> Document.ofInstance(format, entry));
                    default -> Optional.of(ofVirtualHost(route, format));
                };
        return document.map(found -> found.response(false)).orElse(NOT_FOUND);
    }

    private Document ofVirtualHost(Route route, Format format) {
        String field = route.kind() == Route.Kind.VIP ? Instance.VIP : Instance.SECURE_VIP;
        List<Entry> entries = listing.select(entry -> {
            String names = entry.registration.instance().text(field);
            return !names.isEmpty() && Arrays.asList(names.split(",", -1)).contains(route.subject());
        });
        return Document.ofList(format, -1, Listing.hash(entries), entries);
    }

    private Mono<ApiResponse> change(Route route, Call call, Headers headers) {
        String contentType = headers.get("content-type");
        Mono<Optional<WriteResult>> applied = Mono.defer(() -> {
            if (!waiting.tryAcquire()) {
                throw new OverloadedException("Too many changes wait for the database");
            }
            return Mono.fromCallable(() -> changes.apply(route, call, contentType))
                    .subscribeOn(writers)
                    .doFinally(signal -> waiting.release());
        });
        ApiResponse done = route.kind() == Route.Kind.REGISTER ? REGISTERED : OK;
        return applied.flatMap(result ->
                        result.map(write -> visible(write).thenReturn(done)).orElse(Mono.just(NOT_FOUND)))
                .doOnError(e -> warn(route, e));
    }

    private Mono<Void> visible(WriteResult write) {
        return write.version() == 0 ? Mono.empty() : catalog.whenApplied(write).take(PATIENCE);
    }

    /** Clients log only the status of a refusal. */
    private void warn(Route route, Throwable refusal) {
        if (route.kind() == Route.Kind.REGISTER && clock.millis() >= nextWarning) {
            nextWarning = clock.millis() + WARNING_INTERVAL.toMillis();
            log.warn(
                    "Refused a registration by Eureka's API: {}",
                    printable(route.subject() + ": " + refusal.getMessage()));
        }
    }

    static String printable(String text) {
        return Texts.oneLine(Texts.shortened(text, 500));
    }

    private static RepeatedTask repeated(String purpose, Callable<Duration> task) {
        return new RepeatedTask("corrosion-eureka", purpose, Duration.ofSeconds(1), task);
    }

    private static ApiResponse withoutBody(int status) {
        return new ApiResponse(status, Map.of(), new ApiResponse.Content(new byte[0]));
    }

    /** Runs the periodic work once, for tests that set the clock and do not start it. */
    void runTasks() {
        tasks.forEach(RepeatedTask::runOnce);
    }

    @Override
    public void start() {
        running = true;
        tasks.forEach(task -> task.start(Duration.ZERO));
    }

    @Override
    public void stop() {
        running = false;
        tasks.forEach(RepeatedTask::stop);
    }

    @Override
    public boolean isRunning() {
        return running;
    }
}
