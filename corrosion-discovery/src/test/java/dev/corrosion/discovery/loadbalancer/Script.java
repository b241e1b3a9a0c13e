package dev.corrosion.discovery.loadbalancer;

import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.springframework.http.HttpMethod;

/**
 * Calls of one kind that a client makes one after the other, and the fault that they meet.
 *
 * @param sessions whether the calls have cookies and hints, by which the list of instances depends on the request
 */
record Script(
        Client client,
        Fault fault,
        HttpMethod method,
        boolean hasBody,
        int instances,
        boolean secure,
        boolean sessions,
        boolean circuitBreaker) {

    /** The timeout of the scripts whose fault is to let calls wait. The other scripts have one that never ends a call. */
    static final Duration TIMEOUT = Duration.ofMillis(500);

    enum Client {
        REST_JDK,
        REST_APACHE,
        REST_JETTY,
        REST_REACTOR,
        REST_URL_CONNECTION,
        WEB_REACTOR,
        WEB_JDK,
        FEIGN,
        GATEWAY,
        GATEWAY_MVC,
        GATEWAY_WEBSOCKET;

        boolean isGateway() {
            return name().startsWith("GATEWAY");
        }
    }

    /** The first instance has the fault, unless the comment says otherwise. */
    enum Fault {
        NONE,
        REFUSED,
        NO_SYN_ACK,
        RESET_BEFORE_REQUEST,
        RESET_IN_REQUEST,
        RESET_AFTER_REQUEST,
        RESET_IN_ANSWER,
        RESET_AFTER_ANSWER,
        NO_ANSWER,
        /** It resets the connection after most of the timeout. */
        LATE_RESET,
        STATUS_503,
        /** It answers at once with status 200, while the others take their time. */
        FAST_AND_WRONG,
        /** It is a canary with 5 % of the weight, and each fourth call begins a session. */
        CANARY,
        /** The fourth call kills each instance that reads it. */
        DIES_FROM_REQUEST,
        /** All instances answer each third call with status 303, to a host that is down. */
        REDIRECT_TO_DEAD_HOST,
        /** After the answer to each third call, an interceptor calls a host that is down. */
        DEAD_HOST_OF_INTERCEPTOR;

        boolean isOfOneInstance() {
            return this != DIES_FROM_REQUEST && this != REDIRECT_TO_DEAD_HOST && this != DEAD_HOST_OF_INTERCEPTOR;
        }

        boolean letsCallsWait() {
            return this == NO_SYN_ACK || this == NO_ANSWER || this == LATE_RESET;
        }
    }

    static Script of(Client client, Fault fault, HttpMethod method, boolean hasBody, int instances) {
        return new Script(client, fault, method, hasBody, instances, false, fault == Fault.CANARY, false);
    }

    static Script random(Client client, Fault fault, SplittableRandom random) {
        List<String> methods =
                List.of("GET", "GET", "GET", "HEAD", "POST", "POST", "PUT", "PATCH", "DELETE", "OPTIONS");
        boolean socket = client == Client.GATEWAY_WEBSOCKET;
        String method = socket ? "GET" : methods.get(random.nextInt(methods.size()));
        boolean hasBody = !socket && !method.equals("HEAD") && random.nextInt(4) < (method.equals("GET") ? 1 : 3);
        return new Script(
                client,
                fault,
                HttpMethod.valueOf(method),
                hasBody,
                random.nextInt(2, 5),
                random.nextInt(6) == 0 && client != Client.FEIGN, // Feign's client takes no certificate
                random.nextInt(5) == 0 || fault == Fault.CANARY,
                random.nextInt(3) == 0 && client.isGateway());
    }

    Script withCircuitBreaker() {
        return new Script(client, fault, method, hasBody, instances, secure, sessions, true);
    }

    boolean hasEffects() {
        return hasBody || !(method.equals(HttpMethod.GET) || method.equals(HttpMethod.HEAD));
    }

    int calls() {
        return fault == Fault.CANARY ? 400 : fault == Fault.FAST_AND_WRONG ? 48 : 24;
    }

    /** Returns whether a call is one of those that meet a fault of the request, and not of an instance. */
    boolean isMarked(int call) {
        return fault == Fault.DIES_FROM_REQUEST ? call == 3 : call % 3 == 0;
    }
}
