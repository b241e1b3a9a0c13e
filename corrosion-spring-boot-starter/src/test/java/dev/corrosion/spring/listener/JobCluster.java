package dev.corrosion.spring.listener;

import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.SchedulingConfigurer;

/** Instances of an application with real nodes, whose jobs follow a {@link Timeline}. */
final class JobCluster {

    private static final String REQUESTS = """
            SELECT task, run, requested_at, (SELECT state FROM corrosion_deliveries WHERE listener = task AND row_key = task) AS mark
            FROM corrosion_scheduled_runs ORDER BY task""";

    final Timeline time = new Timeline();

    /** Seconds at which each job has begun. */
    final Map<String, List<Double>> runs = new ConcurrentHashMap<>();

    private final List<ConfigurableApplicationContext> instances = new ArrayList<>();
    private final Set<String> running = ConcurrentHashMap.newKeySet();

    /** Request and mark of each job when its last run began. */
    private final Map<String, Row> begun = new ConcurrentHashMap<>();

    private volatile boolean isEnding;

    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    static class Scheduling {}

    /** Returns the runner with the clock of this cluster, and an instance as its seed. */
    ApplicationContextRunner prepare(ApplicationContextRunner runner) {
        return runner.withBean(SchedulingConfigurer.class, () -> registrar -> registrar.setTaskScheduler(time))
                .withInitializer(context -> context.getBeanFactory()
                        .registerSingleton("runs", (JobTable.Runs) (job, seconds) -> run(context, job, seconds)))
                .withPropertyValues(nodes().limit(1)
                        .map(node -> "corrosion.cluster.bootstrap=127.0.0.1:"
                                + node.status().address().getPort())
                        .toArray(String[]::new));
    }

    private void run(ConfigurableApplicationContext context, String job, int seconds) {
        runs.computeIfAbsent(job, key -> new CopyOnWriteArrayList<>()).add(time.millis() / 1000.0);
        context.getBeanProvider(Corrosion.class).ifAvailable(node -> requests(node).stream()
                .filter(row -> job.equals(row.get("task")))
                .forEach(row -> begun.put(job, row)));
        if (seconds > 0 && !isEnding) {
            time.inTurn(() -> {
                running.add(job);
                time.spend(seconds);
                running.remove(job);
            });
        }
    }

    /** Waits until the instance takes part in this number of jobs, and the others know it. */
    void join(ConfigurableApplicationContext instance, int jobs) {
        instances.add(instance);
        Statement own = Statement.of(
                "SELECT 1 FROM corrosion_listeners l JOIN corrosion_members m ON m.id = l.node AND m.started_at = l.started"
                        + " WHERE node = ? AND listener IN (SELECT listener FROM corrosion_listener_queries)",
                instance.getBean(Corrosion.class).actorId().toString());
        await().until(() -> nodes().allMatch(node -> node.query(own).size() == jobs));
    }

    void advanceTo(int second) {
        time.advanceTo(second, () -> await().pollInSameThread()
                .pollInterval(Duration.ofMillis(5))
                .until(() -> {
                    time.runDueTasks();
                    return isSettled();
                }));
    }

    /** Returns the runs so far, and lets those end that take time. */
    Map<String, List<Double>> finish() {
        Map<String, List<Double>> result = new TreeMap<>();
        runs.forEach((job, times) -> result.put(job, List.copyOf(times)));
        isEnding = true;
        while (!running.isEmpty()) {
            advanceTo((int) (time.millis() / 1000) + 1);
        }
        return result;
    }

    private boolean isSettled() {
        List<List<Row>> views = nodes().map(JobCluster::requests).toList();
        return views.stream()
                                .map(rows -> rows.stream().map(Row::values).toList())
                                .distinct()
                                .count()
                        <= 1
                && views.stream().flatMap(List::stream).allMatch(this::isServed);
    }

    private boolean isServed(Row request) {
        String job = String.valueOf(request.get("task"));
        Row last = begun.get(job);
        boolean isRunning = running.contains(job);
        boolean isDone = last != null
                && last.getLong("run") == request.getLong("run")
                && !Objects.equals(last.get("mark"), request.get("mark"));
        return job.contains("#")
                || ((isRunning || isDone)
                        && active().allMatch(instance -> instance.getBean(CorrosionListeners.class)
                                        .sharedCalls()
                                        .waiting(job)
                                == (isRunning ? 1 : 0)));
    }

    private static List<Row> requests(Corrosion node) {
        return node.query(Statement.of(REQUESTS));
    }

    private Stream<ConfigurableApplicationContext> active() {
        return instances.stream().filter(ConfigurableApplicationContext::isActive);
    }

    private Stream<Corrosion> nodes() {
        return active().map(instance -> instance.getBean(Corrosion.class));
    }
}
