package dev.corrosion.discovery.loadbalancer;

import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;

/**
 * How this process treats an instance.
 *
 * @param state one of {@link State}, in lower case
 * @param reason why it gets the calls that it gets, in whole sentences
 * @param calls calls since it has joined the list
 */
public record InstanceView(
        @Nullable String id, String address, String state, String reason, int callsInFlight, long calls) {

    enum State {
        ACTIVE,
        WARMING,
        SLOW,
        EJECTED,
        PROBING,
        UNUSED,
        EXCLUDED;

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    static String address(ServiceInstance instance) {
        return instance.getHost() + ":" + instance.getPort();
    }

    /** Returns the view of an instance that the load balancer does not get. */
    static InstanceView excluded(ServiceInstance instance, String reason) {
        return new InstanceView(instance.getInstanceId(), address(instance), State.EXCLUDED.word(), reason, 0, 0);
    }

    static InstanceView of(InstanceState known, Chooser chooser, long now) {
        long percent = Math.round(100 * chooser.share(known, now));
        if (known.weight == 0) {
            return of(known, State.UNUSED, "It gets no calls, because its weight is 0.");
        } else if (!known.local && !chooser.spillsOver()) {
            return of(known, State.UNUSED, "It gets no calls, because the caller's zone has enough instances.");
        } else if (!known.inUse() && now >= known.nextProbe) {
            return of(known, State.PROBING, "It gets a single call at its next turn, because " + known.cause + ".");
        } else if (!known.inUse()) {
            return of(
                    known,
                    known.phase == InstanceState.Phase.EJECTED ? State.EJECTED : State.SLOW,
                    "It gets no calls, because " + known.cause
                            + " while other instances answered. It is tried again in "
                            + (Duration.ofNanos(known.nextProbe - now).toSeconds() + 1) + " s.");
        } else if (known.ramp(now) < 1) {
            return of(
                    known,
                    State.WARMING,
                    "It gets " + percent + " % of its share, because it is new or has recovered.");
        } else if (percent < 100) {
            return of(
                    known, State.SLOW, "It gets " + percent + " % of its share, because it is slower than the others.");
        }
        return of(
                known,
                State.ACTIVE,
                known.local
                        ? "It gets its full share."
                        : "It gets calls that the caller's zone has too few instances for.");
    }

    private static InstanceView of(InstanceState known, State state, String reason) {
        ServiceInstance instance = known.instance;
        Map<String, String> metadata = instance.getMetadata();
        String rule = metadata == null ? null : metadata.get("traffic-rule");
        return new InstanceView(
                instance.getInstanceId(),
                address(instance),
                state.word(),
                rule == null ? reason : reason + " " + rule,
                known.inFlight,
                known.calls);
    }
}
