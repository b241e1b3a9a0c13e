package dev.corrosion.discovery.loadbalancer;

import dev.corrosion.discovery.loadbalancer.Chooser.Outcome;
import dev.corrosion.internal.Pool;
import dev.corrosion.internal.QueuedLog;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.CompletionContext;
import org.springframework.cloud.client.loadbalancer.DefaultResponse;
import org.springframework.cloud.client.loadbalancer.EmptyResponse;
import org.springframework.cloud.client.loadbalancer.LoadBalancerLifecycle;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.RequestDataContext;
import org.springframework.cloud.client.loadbalancer.Response;
import org.springframework.cloud.client.loadbalancer.ResponseData;
import org.springframework.cloud.client.loadbalancer.RetryableRequestContext;
import org.springframework.cloud.loadbalancer.core.ReactorServiceInstanceLoadBalancer;
import org.springframework.cloud.loadbalancer.core.SelectedInstanceCallback;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.publisher.Mono;

/** Load balancer of one service: gives a {@link Chooser} its instances, the time, and the results of calls. Thread-safe. */
final class AdaptiveLoadBalancer
        implements ReactorServiceInstanceLoadBalancer, LoadBalancerLifecycle<Object, Object, ServiceInstance> {

    /** The retry budget counts fifths of a request. Each answer below status 500 earns one, so retries dry up in an outage. */
    private static final int COST_OF_REQUEST = 5;

    private static final int MAX_BUDGET = 50 * COST_OF_REQUEST;

    private static final QueuedLog log = new QueuedLog(AdaptiveLoadBalancer.class);

    final String service;
    final AtomicLong ejections = new AtomicLong();
    final AtomicLong retries = new AtomicLong();
    final AtomicLong retriesOverBudget = new AtomicLong();

    /**
     * Completes when the first instance is chosen. Any client of a gateway can cause load balancers for invented names,
     * and those must not count as services.
     */
    final CompletableFuture<AdaptiveLoadBalancer> inUse = new CompletableFuture<>();

    private final ClientSettings settings;
    private final Supplier<List<ServiceInstance>> registered;
    private final Predicate<ServiceInstance> hasStopped;
    private final Consumer<ServiceInstance> onRefusal;
    private final Duration moveWithin;
    private final long origin = System.nanoTime();

    /** Guarded by this, like the budget. */
    private final Chooser chooser;

    private int budget = MAX_BUDGET;
    private volatile List<ServiceInstance> shown = List.of();

    /**
     * @param registered returns the instances in the catalogue without blocking
     * @param hasStopped tells whether an instance has withdrawn from the catalogue, as opposed to having crashed
     * @param onRefusal is told of an instance whose port has refused a connection
     */
    AdaptiveLoadBalancer(
            String service,
            ClientSettings settings,
            Supplier<List<ServiceInstance>> registered,
            Predicate<ServiceInstance> hasStopped,
            Consumer<ServiceInstance> onRefusal,
            Duration moveWithin) {
        this.onRefusal = onRefusal;
        this.service = service;
        this.settings = settings;
        this.registered = registered;
        this.hasStopped = hasStopped;
        this.moveWithin = moveWithin;
        this.chooser = new Chooser(settings.zone(), new SplittableRandom(), this::onEjectedOrRestored, this::checkPort);
    }

    private long now() {
        return System.nanoTime() - origin;
    }

    @Override
    @SuppressWarnings("rawtypes")
    public Mono<Response<ServiceInstance>> choose(Request request) {
        Attempts attempts = Attempts.of(request);
        ServiceInstance moved = attempts == null ? null : attempts.movedTo();
        if (moved != null) {
            return Mono.just(respond(moved));
        }
        return settings.supplier().get(request).next().map(instances -> {
            ServiceInstance chosen = choose(instances, request);
            if (chosen == null) {
                log.warn("No servers available for service: {}", service);
                return new EmptyResponse();
            } else if (attempts != null) {
                attempts.chosen(this, request, instances, chosen);
            }
            return respond(chosen);
        });
    }

    private Response<ServiceInstance> respond(ServiceInstance chosen) {
        inUse.complete(this);
        if (settings.supplier() instanceof SelectedInstanceCallback callback) {
            callback.selectedServiceInstance(chosen);
        }
        return new DefaultResponse(chosen);
    }

    private synchronized @Nullable ServiceInstance choose(List<ServiceInstance> all, @Nullable Request<?> request) {
        chooser.update(registered.get(), all, now());
        ServiceInstance other = settings.avoidsPrevious()
                        && request != null
                        && request.getContext() instanceof RetryableRequestContext retry
                        && retry.getPreviousServiceInstance() != null
                ? chooser.chooseOther(retry.getPreviousServiceInstance(), 0)
                : null;
        return other == null ? chooser.choose(now()) : other;
    }

    /** This method and the next two follow the calls of blocking clients. */
    @Override
    public void onStart(Request<Object> request) {
        Attempts given = Attempts.OF_NEXT_REQUEST.get();
        Attempts.OF_NEXT_REQUEST.remove();
        Attempts earlier = Attempts.of(request);
        if ((earlier == null || !earlier.reactive)
                && request.getContext() instanceof RequestDataContext context
                && context.getClientRequest() != null) {
            Map<String, Object> attributes = context.getClientRequest().getAttributes();
            try {
                if (!attributes.containsKey(ServerWebExchange.LOG_ID_ATTRIBUTE)) {
                    attributes.put(Attempts.ATTRIBUTE, given == null ? new Attempts(false) : given);
                }
            } catch (UnsupportedOperationException ofWebClient) {
                log.target().trace("Calls to {} are not followed, since the application has its own filter", service);
            }
        }
    }

    @Override
    public void onStartRequest(Request<Object> request, Response<ServiceInstance> response) {
        if (Attempts.of(request) == null) { // with spring-retry, the instance was chosen for another request object
            onStart(request);
        }
        Attempts attempts = Attempts.of(request);
        if (attempts != null && !attempts.reactive && response.getServer() != null) {
            attempts.chosenIfUnknown(this, request, response.getServer());
            attempts.retriedByApplication = request.getContext() instanceof RetryableRequestContext;
            attempts.start();
        }
    }

    @Override
    public void onComplete(CompletionContext<Object, ServiceInstance, Object> completion) {
        Attempts attempts = Attempts.of(completion.getLoadBalancerRequest());
        if (attempts == null || attempts.reactive) {
            return;
        }
        if (completion.getThrowable() != null) {
            attempts.end(new Causes(completion.getThrowable()).outcome());
        } else if (completion.getClientResponse() instanceof ResponseData data && data.getHttpStatus() != null) {
            attempts.answered(data.getHttpStatus().value());
        } else if (completion.getClientResponse() instanceof ClientHttpResponse) { // its status could not be read
            attempts.end(Outcome.FAILURE);
        } else {
            attempts.cancel();
        }
    }

    synchronized Chooser.@Nullable Call start(ServiceInstance instance) {
        return chooser.start(instance, now());
    }

    synchronized void end(Chooser.Call call, Outcome outcome) {
        chooser.end(call, outcome, now());
        if (outcome == Outcome.SUCCESS || outcome == Outcome.REJECTED) {
            budget = Math.min(MAX_BUDGET, budget + 1);
        }
    }

    /**
     * Returns whether a call begins anew, because its instance has stopped since it was chosen. The limits of {@link #move}
     * do not apply: the failure is no sign of an outage or of a harmful request, and the call may have waited in the pool
     * of its client for any time.
     */
    boolean beginsAnew(List<ServiceInstance> allowed, ServiceInstance tried) {
        boolean anew =
                settings.retries() && (allowed.size() > 1 || !registered.get().isEmpty()) && hasStopped.test(tried);
        retries.addAndGet(anew ? 1 : 0);
        return anew;
    }

    /** Returns the instance for a second attempt, or null if there is none. Sending a request again costs budget. */
    synchronized @Nullable ServiceInstance move(
            List<ServiceInstance> allowed, ServiceInstance tried, long elapsed, boolean sendAgain) {
        chooser.update(registered.get(), allowed, now());
        // A request may be what kills the instances, so it is never sent again to the last one.
        ServiceInstance other = chooser.chooseOther(tried, sendAgain ? 2 : 0);
        if (other == null || !settings.retries() || elapsed > moveWithin.toNanos()) {
            return null;
        } else if (sendAgain && budget < COST_OF_REQUEST) {
            retriesOverBudget.incrementAndGet();
            return null;
        }
        budget -= sendAgain ? COST_OF_REQUEST : 0;
        retries.incrementAndGet();
        return other;
    }

    /** Most clients do not say which host has refused a connection, so the load balancer connects to the instance itself. */
    private void checkPort(InstanceState state) {
        ServiceInstance instance = state.instance;
        Pool.elastic().schedule(() -> {
            Outcome outcome = Outcome.SUCCESS;
            try (Socket socket = new Socket()) {
                int timeout = (int) Chooser.CHECK_INTERVAL.toMillis();
                socket.connect(new InetSocketAddress(instance.getHost(), instance.getPort()), timeout);
            } catch (IOException | IllegalArgumentException e) {
                outcome = new Causes(e).outcome();
                if (e instanceof ConnectException) { // a missing route may be a partition
                    onRefusal.accept(instance);
                }
            }
            synchronized (this) {
                chooser.portChecked(state, outcome, now());
            }
        });
    }

    private void onEjectedOrRestored(InstanceState state) {
        String address = InstanceView.address(state.instance);
        if (state.inUse()) {
            log.info("Instance {} of service {} answers again, and gets its share of calls back", address, service);
        } else if (!hasStopped.test(state.instance)) {
            ejections.incrementAndGet();
            log.warn("Ejected instance {} of service {} until it answers again: {}", address, service, state.cause);
        }
    }

    /** Asks for the present instances, since the last call may be long ago. Does not fail. */
    Mono<Void> refresh() {
        return Mono.defer(() -> settings.supplier().get().next())
                .doOnNext(instances -> shown = instances)
                .onErrorComplete() // the calls report it
                .then();
    }

    /** Returns the instances of the latest {@link #refresh}, since the list of a call may depend on its request. */
    synchronized List<InstanceView> instances() {
        chooser.update(registered.get(), shown, now());
        List<InstanceState> listed = chooser.listed(now());
        return listed.stream().map(one -> InstanceView.of(one, chooser, now())).toList();
    }
}
