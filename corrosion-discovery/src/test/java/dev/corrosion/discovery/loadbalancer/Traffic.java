package dev.corrosion.discovery.loadbalancer;

import dev.corrosion.discovery.loadbalancer.Chooser.Outcome;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;

/** Simulates callers and the instances of one service, in virtual time. The same seed gives the same calls. */
final class Traffic {

    static final long MILLISECOND = 1_000_000;
    static final long SECOND = 1000 * MILLISECOND;

    /** What a call asks for: the work, and whether it is answered with status 500 by any instance. */
    record Request(long work, boolean fails) {
        static Request of(long millis) {
            return new Request(millis * MILLISECOND, false);
        }
    }

    /** How an instance behaves. */
    record Mood(double slowdown, Outcome outcome) {
        static final Mood WELL = slow(1);
        static final Mood FAILS_AT_ONCE = new Mood(0, Outcome.FAILURE);
        static final Mood REJECTS_AT_ONCE = new Mood(0, Outcome.REJECTED);
        static final Mood REFUSES = new Mood(0, Outcome.REFUSED);
        static final Mood REDIRECTS_TO_DEAD_HOST = new Mood(1, Outcome.REFUSED);
        static final Mood SILENT = new Mood(2, Outcome.REFUSED);
        static final Mood FAST_AND_WRONG = slow(0);
        static final Mood HANGS = slow(1e6);

        static Mood slow(double factor) {
            return new Mood(factor, Outcome.SUCCESS);
        }
    }

    record Result(long start, int instance, long latency, boolean succeeded) {}

    /** An instance with a number of workers and one queue. */
    static final class Server {
        final ServiceInstance instance;
        Mood mood = Mood.WELL;
        private long[] freeAt = new long[10_000];
        private int next;

        private Server(int index, Map<String, String> metadata) {
            instance = new DefaultServiceInstance("i" + index, "orders", "127.0.0.1", index, false, metadata);
        }

        void workers(int count) {
            freeAt = new long[count];
        }

        /** Returns the end of some work. It is dropped at the deadline, when the caller has gone. */
        private long serve(long now, long work, long deadline) {
            for (int i = 0; freeAt[next] > now && i < freeAt.length; i++) {
                next = freeAt[i] < freeAt[next] ? i : next;
            }
            long end = Math.max(now, freeAt[next]) + (long) (work * mood.slowdown) + MILLISECOND / 10;
            freeAt[next] = Math.max(freeAt[next], Math.min(end, deadline));
            next = (next + 1) % freeAt.length;
            return end;
        }
    }

    private record Event(long time, long order, Runnable action) {}

    final SplittableRandom random;
    final List<Server> servers = new ArrayList<>();
    final List<Chooser> callers = new ArrayList<>();
    final List<Result> results = new ArrayList<>();

    /** Index of the instance of each ejection. */
    final List<Integer> ejections = new ArrayList<>();

    LongFunction<Request> requests = number -> Request.of(10);
    long timeout = SECOND;

    /** Whether a caller that gives up tells the chooser that the call has failed, or only cancels it. */
    boolean cancels;

    int portChecks;
    boolean roundRobin;

    /** Shifts the turns of round robin. */
    int start;

    boolean evenlySpaced;

    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::time).thenComparingLong(Event::order));
    private List<ServiceInstance> registered = List.of();
    private List<ServiceInstance> listed = List.of();
    private int[] positions = {};
    private long now;
    private long order;
    private long calls;

    Traffic(long seed, int instances, int callerCount) {
        random = new SplittableRandom(seed);
        IntStream.range(0, instances).forEach(i -> add(Map.of()));
        IntStream.range(0, callerCount).forEach(i -> addCaller(null));
    }

    Server add(Map<String, String> metadata) {
        Server server = new Server(servers.size(), metadata);
        servers.add(server);
        registered = servers.stream().map(one -> one.instance).toList();
        listed = registered;
        return server;
    }

    /** Removes the other instances from the catalogue. */
    void register(int... indexes) {
        list(indexes);
        registered = listed;
    }

    /** Sets the instances that the next calls may go to, as a cookie or a hint does. */
    void list(int... indexes) {
        listed = Arrays.stream(indexes).mapToObj(i -> servers.get(i).instance).toList();
    }

    void addCaller(@Nullable String zone) {
        int caller = callers.size();
        Consumer<InstanceState> onEjectedOrRestored = state -> {
            if (!state.inUse()) {
                ejections.add(state.instance.getPort());
            }
        };
        Consumer<InstanceState> checkPort = state -> events.add(new Event(now + MILLISECOND, order++, () -> {
            Mood mood = servers.get(state.instance.getPort()).mood;
            Outcome outcome = mood.equals(Mood.REFUSES)
                    ? Outcome.REFUSED
                    : mood.equals(Mood.SILENT) ? Outcome.FAILURE : Outcome.SUCCESS;
            portChecks++;
            callers.get(caller).portChecked(state, outcome, now);
        }));
        callers.add(new Chooser(zone, random.split(), onEjectedOrRestored, checkPort));
        positions = random.ints(callers.size(), 0, 1000).toArray();
    }

    /** Makes calls at this rate, of all callers together, and returns their results. */
    List<Result> run(double perSecond, double seconds) {
        int before = results.size();
        long end = now + (long) (seconds * SECOND);
        while (true) {
            long next = now + (long) ((evenlySpaced ? 1 : random.nextExponential()) * SECOND / perSecond);
            advance(Math.min(next, end));
            if (next > end) {
                return List.copyOf(results.subList(before, results.size()));
            }
            call(random.nextInt(callers.size()), requests.apply(calls++));
        }
    }

    /** Lets all calls end, and returns the number of those that the choosers still count. */
    int callsLeftInFlight() {
        advance(now + timeout + 1);
        return callers.stream()
                .flatMap(caller -> caller.listed(now).stream())
                .mapToInt(state -> state.inFlight)
                .sum();
    }

    String state(int instance) {
        Chooser caller = callers.get(0);
        caller.update(registered, listed, now);
        return InstanceView.of(caller.listed(now).get(instance), caller, now).state();
    }

    private void advance(long time) {
        while (!events.isEmpty() && events.element().time <= time) {
            Event event = events.remove();
            now = event.time;
            event.action.run();
        }
        now = time;
    }

    private void call(int caller, Request request) {
        Chooser chooser = callers.get(caller);
        chooser.update(registered, listed, now);
        ServiceInstance chosen = roundRobin
                ? listed.get((start + positions[caller]++) % listed.size())
                : Objects.requireNonNull(chooser.choose(now));
        Chooser.Call call = Objects.requireNonNull(chooser.start(chosen, now));
        Server server = servers.get(chosen.getPort());
        long end = server.serve(now, request.work, now + timeout);
        Outcome outcome;
        if (end > now + timeout) {
            end = now + timeout;
            outcome = cancels ? Outcome.CANCELLED : Outcome.FAILURE;
        } else {
            outcome = request.fails ? Outcome.FAILURE : server.mood.outcome;
        }
        results.add(new Result(now, chosen.getPort(), end - now, outcome == Outcome.SUCCESS));
        events.add(new Event(end, order++, () -> chooser.end(call, outcome, now)));
    }

    static long failed(List<Result> results) {
        return results.stream().filter(Predicate.not(Result::succeeded)).count();
    }

    static double share(List<Result> results, int instance) {
        return (double) results.stream().filter(one -> one.instance == instance).count() / results.size();
    }
}
