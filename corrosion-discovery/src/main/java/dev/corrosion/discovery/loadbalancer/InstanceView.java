package dev.corrosion.discovery.loadbalancer;

import dev.corrosion.discovery.catalog.Shares;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;

/**
 * How this process treats an instance.
 *
 * @param state a word such as {@code active} or {@code ejected}
 * @param reason why it gets the calls that it gets, in whole sentences
 * @param calls calls since it has joined the list
 */
public record InstanceView(
        @Nullable String id, String address, String state, String reason, int callsInFlight, long calls) {

    static final List<String> STATES = List.of("active", "warming", "slow", "ejected", "probing", "unused", "excluded");

    static String address(ServiceInstance instance) {
        return instance.getHost() + ":" + instance.getPort();
    }

    /** Returns the view of an instance that the load balancer does not get. */
    static InstanceView excluded(ServiceInstance instance, String reason) {
        return new InstanceView(instance.getInstanceId(), address(instance), "excluded", reason, 0, 0);
    }

    static InstanceView of(InstanceState known, Chooser chooser, long now) {
        long percent = Math.round(100 * known.share(now));
        String part = "It gets " + percent + " % of its share, because it is ";
        if (known.weight == 0) {
            return of(known, "unused", "It gets no calls, because its weight is 0");
        } else if (!known.local && chooser.rotation.shareOfOtherZones == 0) {
            return of(known, "unused", "It gets no calls, because the caller's zone has enough instances");
        } else if (!known.inUse() && known.rate > 0) {
            return of(known, "probing", "It gets a call at its next turn, although " + known.cause);
        } else if (!known.inUse() && known.refuses) {
            return of(known, "ejected", "It gets no calls, because it refuses connections");
        } else if (!known.inUse()) {
            long seconds = Duration.ofNanos(known.nextProbe - now).toSeconds() + 1;
            String state = known.phase == InstanceState.Phase.EJECTED ? "ejected" : "slow";
            return of(known, state, "It gets no calls for up to " + seconds + " s, because " + known.cause);
        } else if (known.failures.series >= Chooser.FAILURES_IN_A_ROW) {
            return of(known, "active", "Its calls fail, but it stays in use, since too few instances do better");
        } else if (known.ramp(now) < 1) {
            return of(known, "warming", part + "new or has recovered");
        } else if (percent < 100) {
            return of(known, "slow", part + "slower than the others");
        }
        return of(
                known, "active", known.local ? "It gets its full share" : "It gets what the caller's zone cannot take");
    }

    private static InstanceView of(InstanceState known, String state, String reason) {
        ServiceInstance instance = known.instance;
        String rule = InstanceState.metadata(instance, Shares.METADATA);
        String both = reason + (rule.isEmpty() ? "." : ". " + rule + ".");
        return new InstanceView(instance.getInstanceId(), address(instance), state, both, known.inFlight, known.calls);
    }
}
