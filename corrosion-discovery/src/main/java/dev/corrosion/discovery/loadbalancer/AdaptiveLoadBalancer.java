package dev.corrosion.discovery.loadbalancer;

import dev.corrosion.discovery.loadbalancer.Chooser.Outcome;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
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
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.publisher.Mono;

/** Load balancer of one service: gives a {@link Chooser} its instances, the time, and the results of calls. Thread-safe. */
final class AdaptiveLoadBalancer
        implements ReactorServiceInstanceLoadBalancer, LoadBalancerLifecycle<Object, Object, ServiceInstance> {

    /**
     * The retry budget, in fifths of a request. Each answer below status 500 earns one. Sending a request again costs
     * five, and a further connection one. So retries dry up when no instance answers.
     */
    private static final int COST_OF_REQUEST = 5;

    private static final int MAX_BUDGET = 50 * COST_OF_REQUEST;

    private static final Logger log = LoggerFactory.getLogger(AdaptiveLoadBalancer.class);

    final String service;
    final AtomicLong ejections = new AtomicLong();
    final AtomicLong retries = new AtomicLong();
    final AtomicLong retriesOverBudget = new AtomicLong();

    /** Completes when there has been an instance. Anyone can make a gateway ask for names that have none. */
    final CompletableFuture<AdaptiveLoadBalancer> inUse = new CompletableFuture<>();

    private final ClientSettings settings;
    private final long origin = System.nanoTime();

    /** Guarded by this, like the budget. */
    private final Chooser chooser;

    private int budget = MAX_BUDGET;

    AdaptiveLoadBalancer(String service, ClientSettings settings) {
        this.service = service;
        this.settings = settings;
        this.chooser = new Chooser(settings.zone(), new SplittableRandom(), this::onEjectedOrRestored);
    }

    private long now() {
        return System.nanoTime() - origin;
    }

    @Override
    @SuppressWarnings("rawtypes")
    public Mono<Response<ServiceInstance>> choose(Request request) {
        ServiceInstanceListSupplier supplier = settings.supplier();
        return supplier.get(request).next().map(instances -> {
            Attempts attempts = request == null ? null : Attempts.of(request);
            ServiceInstance chosen = choose(instances, toAvoid(request, attempts));
            if (chosen == null) {
                log.warn("No servers available for service: {}", service);
                return new EmptyResponse();
            }
            inUse.complete(this);
            if (attempts != null) {
                attempts.choose(chosen);
            }
            if (supplier instanceof SelectedInstanceCallback callback) {
                callback.selectedServiceInstance(chosen);
            }
            return new DefaultResponse(chosen);
        });
    }

    private List<ServiceInstance> toAvoid(@Nullable Request<?> request, @Nullable Attempts attempts) {
        if (settings.avoidsPrevious()
                && request != null
                && request.getContext() instanceof RetryableRequestContext retry
                && retry.getPreviousServiceInstance() != null) {
            return List.of(retry.getPreviousServiceInstance());
        }
        return attempts == null || !settings.retries() ? List.of() : attempts.tried();
    }

    private synchronized @Nullable ServiceInstance choose(List<ServiceInstance> all, List<ServiceInstance> avoided) {
        chooser.update(all, now());
        ServiceInstance other = avoided.isEmpty() ? null : chooser.chooseOther(avoided, now());
        return other == null ? chooser.choose(now()) : other;
    }

    /** Follows the calls of all blocking clients. Reactive ones have to bring their attempts, to report cancellations. */
    @Override
    public void onStart(Request<Object> request) {
        Attempts given = Attempts.OF_NEXT_REQUEST.get();
        Attempts.OF_NEXT_REQUEST.remove();
        if (Attempts.of(request) == null
                && request.getContext() instanceof RequestDataContext context
                && context.getClientRequest() != null) {
            Map<String, Object> attributes = context.getClientRequest().getAttributes();
            try {
                if (!attributes.containsKey(ServerWebExchange.LOG_ID_ATTRIBUTE)) {
                    attributes.put(Attempts.ATTRIBUTE, given == null ? new Attempts() : given);
                }
            } catch (UnsupportedOperationException ofWebClient) {
                log.trace("Calls to {} are not followed, since the application has its own filter", service);
            }
        }
    }

    @Override
    public void onStartRequest(Request<Object> request, Response<ServiceInstance> response) {
        Attempts attempts = Attempts.of(request);
        ServiceInstance instance = response.getServer();
        if (attempts != null && instance != null) {
            if (request.getContext() instanceof RetryableRequestContext) {
                attempts.retriedByApplication();
            }
            attempts.start(this, request, instance);
        }
    }

    @Override
    public void onComplete(CompletionContext<Object, ServiceInstance, Object> completion) {
        Attempts attempts = Attempts.of(completion.getLoadBalancerRequest());
        if (attempts == null) {
            return;
        }
        if (completion.getThrowable() != null) {
            attempts.failed(Failure.of(completion.getThrowable()));
        } else if (completion.getClientResponse() instanceof ResponseData data && data.getHttpStatus() != null) {
            attempts.answered(data.getHttpStatus().value());
        } else if (completion.getClientResponse() instanceof ClientHttpResponse) { // its status could not be read
            attempts.failed(Failure.NO_ANSWER);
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

    synchronized boolean allowRetry(List<ServiceInstance> tried, boolean sendAgain) {
        int cost = sendAgain ? COST_OF_REQUEST : 1;
        if (!settings.retries() || chooser.chooseOther(tried, now()) == null) {
            return false;
        } else if (budget < cost) {
            retriesOverBudget.incrementAndGet();
            return false;
        }
        budget -= cost;
        retries.incrementAndGet();
        return true;
    }

    private void onEjectedOrRestored(InstanceState state) {
        String address = InstanceView.address(state.instance);
        if (state.inUse()) {
            log.info("Instance {} of service {} answers again, and gets its share of calls back", address, service);
        } else {
            ejections.incrementAndGet();
            log.warn("Ejected instance {} of service {} until it answers again: {}", address, service, state.cause);
        }
    }

    /** Asks for the present instances, since the last call may be long ago. Does not fail. */
    Mono<Void> refresh() {
        return Mono.defer(() -> settings.supplier().get().next())
                .doOnNext(this::update)
                .onErrorComplete() // the calls report it
                .then();
    }

    private synchronized void update(List<ServiceInstance> instances) {
        chooser.update(instances, now());
    }

    synchronized List<InstanceView> instances() {
        List<InstanceState> listed = chooser.listed(now());
        return listed.stream().map(one -> InstanceView.of(one, chooser, now())).toList();
    }
}
