package dev.corrosion.discovery.loadbalancer;

import feign.Capability;
import feign.Client;
import feign.Request.HttpMethod;
import feign.Retryer;

/** Moves the safe calls of one Feign client, which cannot show that a request was not sent. Feign calls it by reflection. */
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
