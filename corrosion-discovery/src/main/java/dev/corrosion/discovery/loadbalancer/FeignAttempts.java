package dev.corrosion.discovery.loadbalancer;

import feign.Capability;
import feign.Client;
import feign.Request.HttpMethod;
import feign.Retryer;

/**
 * Retries the calls of a Feign client at another instance. Feign does not report whether a request was sent, so only
 * GET and HEAD are retried. Feign calls this class by reflection.
 */
public final class FeignAttempts implements Capability {

    private volatile boolean hasRetryer;

    @Override
    public Retryer enrich(Retryer retryer) {
        hasRetryer = !retryer.equals(Retryer.NEVER_RETRY);
        return retryer;
    }

    @Override
    public Client enrich(Client client) {
        return (request, options) -> {
            boolean reads = request.httpMethod() == HttpMethod.GET || request.httpMethod() == HttpMethod.HEAD;
            boolean safe = reads && request.length() == 0 && !hasRetryer;
            return new Attempts(false).runBlocking(safe, second -> client.execute(request, options));
        };
    }
}
