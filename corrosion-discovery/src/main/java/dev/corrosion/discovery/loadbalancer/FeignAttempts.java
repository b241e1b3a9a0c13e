package dev.corrosion.discovery.loadbalancer;

import feign.Capability;
import feign.Client;
import feign.Retryer;
import java.io.IOException;
import org.springframework.http.HttpMethod;

/** Follows and retries the calls of one Feign client, whose bodies are buffered. Feign calls it by reflection. */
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
            Attempts attempts = new Attempts();
            if (hasRetryer) {
                attempts.retriedByApplication();
            }
            while (true) {
                Attempts.OF_NEXT_REQUEST.set(attempts);
                try {
                    return client.execute(request, options);
                } catch (IOException e) {
                    if (!attempts.retry(HttpMethod.valueOf(request.httpMethod().name()), true, e)) {
                        throw e;
                    }
                } finally {
                    Attempts.OF_NEXT_REQUEST.remove();
                    attempts.cancel();
                }
            }
        };
    }
}
