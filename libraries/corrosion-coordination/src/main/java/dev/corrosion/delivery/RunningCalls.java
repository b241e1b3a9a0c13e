package dev.corrosion.delivery;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Rows that this instance is handling, and for how long. */
final class RunningCalls {

    /**
     * Time after which the operator is told of a call. Longer than attempts to connect last in operating systems, so that a
     * call that takes as long has probably no time limit of its own.
     */
    static final long LONG_NANOS = Duration.ofMinutes(5).toNanos();

    private static final class Call {

        final Work work;
        final long begin;
        boolean isReported;

        Call(Work work, long begin) {
            this.work = work;
            this.begin = begin;
        }

        Duration duration(long now) {
            return Duration.ofNanos(now - begin);
        }
    }

    private final Map<String, Call> running = new LinkedHashMap<>();

    void begin(Work work, long now) {
        running.put(work.key(), new Call(work, now));
    }

    /**
     * Ends a call.
     *
     * @param effects receives what the operator should know
     * @return what was called; null if nothing was
     */
    @Nullable Work end(String key, long now, List<DeliveryEffect> effects) {
        Call call = running.remove(key);
        if (call == null) {
            return null;
        }
        if (call.isReported) {
            effects.add(new DeliveryEffect.Returned(call.work, call.duration(now)));
        }
        return call.work;
    }

    int size() {
        return running.size();
    }

    /** Returns the rows that match. */
    Set<String> keys(Predicate<String> condition) {
        return running.keySet().stream().filter(condition).collect(Collectors.toSet());
    }

    /** Returns the calls of which the operator should know now. */
    List<DeliveryEffect> report(long now) {
        List<DeliveryEffect> reports = new ArrayList<>();
        for (Call call : running.values()) {
            if (!call.isReported && now >= call.begin + LONG_NANOS) {
                call.isReported = true;
                reports.add(new DeliveryEffect.Hang(call.work, call.duration(now)));
            }
        }
        return reports;
    }

    /** Returns the time of the next report, or {@link Backlog#NEVER}. */
    long nextTime() {
        return running.values().stream()
                .filter(call -> !call.isReported)
                .mapToLong(call -> call.begin + LONG_NANOS)
                .min()
                .orElse(Backlog.NEVER);
    }
}
