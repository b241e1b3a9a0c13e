package dev.corrosion.discovery.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.build.FailingDisk;
import dev.corrosion.discovery.registration.CorrosionRegistration;
import dev.corrosion.discovery.registration.CorrosionServiceRegistry;
import dev.corrosion.spring.listener.CorrosionListener;
import dev.corrosion.store.file.DatabaseLock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.client.ReactorResourceFactory;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Shutdown of applications, as seen by others, with real nodes on the loopback interface. */
@Tag("medium")
@NullUnmarked
class GracefulStopTests {

    /**
     * Longer than the timeouts of the tests: the delay must end early, since the other nodes acknowledge the
     * deregistration.
     */
    private static final Duration DELAY = Duration.ofMinutes(10);

    @TempDir
    Path directory;

    private final List<ConfigurableApplicationContext> contexts = new ArrayList<>();

    @AfterEach
    void close() {
        contexts.forEach(ConfigurableApplicationContext::close);
    }

    private ConfigurableApplicationContext run(String name, WebApplicationType type, String... properties) {
        String bootstrap = contexts.isEmpty() ? "" : "127.0.0.1:" + port(contexts.get(0));
        ConfigurableApplicationContext context = new SpringApplicationBuilder(App.class)
                .web(type)
                .properties(
                        "spring.application.name=orders",
                        "server.port=0",
                        "spring.lifecycle.timeout-per-shutdown-phase=1h",
                        "spring.main.banner-mode=off",
                        "corrosion.node.name=" + name,
                        "corrosion.node.data-directory=" + directory.resolve(name),
                        "corrosion.cluster.port=0",
                        "corrosion.cluster.host=127.0.0.1",
                        "corrosion.discovery.deregister-delay=" + DELAY.toMillis() + "ms",
                        "corrosion.cluster.bootstrap=" + bootstrap)
                .properties(properties)
                .run();
        contexts.add(context);
        return context;
    }

    private static int port(ConfigurableApplicationContext context) {
        return context.getBean(Corrosion.class).status().address().getPort();
    }

    @Test
    void deregistersBeforeWebServerDrainsAndCompletesRequestsInProgress() {
        ConfigurableApplicationContext client =
                run("client", WebApplicationType.NONE, "corrosion.discovery.register=false");
        ConfigurableApplicationContext server = run("server", WebApplicationType.SERVLET);
        DiscoveryClient discovery = client.getBean(DiscoveryClient.class);
        App app = server.getBean(App.class);
        app.remoteDiscovery = discovery;
        await().until(() -> discovery.getInstances("orders").size() == 1);
        String uri = discovery.getInstances("orders").get(0).getUri() + "/slow";

        // Since Java 25, the default executor has a single thread on two cores.
        Executor ownThread = task -> new Thread(task).start();
        CompletableFuture<String> answer = CompletableFuture.supplyAsync(
                () -> RestClient.create().get().uri(uri).retrieve().body(String.class), ownThread);
        await().until(() -> app.requestStarted.getCount() == 0);

        CompletableFuture<Void> closed = CompletableFuture.runAsync(server::close, ownThread);

        await().until(() -> discovery.getInstances("orders").isEmpty());
        assertThat(answer).isNotDone();
        await().until(() -> app.instancesWhenDraining != null);
        assertThat(app.instancesWhenDraining).isZero();
        app.completeRequest.countDown();
        assertThat(answer.join()).isEqualTo("done");
        assertThat(closed).succeedsWithin(DELAY.dividedBy(2));
    }

    @Test
    void leavesTheClusterBeforeWebServerDrainsIfItCannotWrite() {
        ConfigurableApplicationContext client =
                run("client", WebApplicationType.NONE, "corrosion.discovery.register=false");
        ConfigurableApplicationContext server =
                run("server", WebApplicationType.SERVLET, "corrosion.discovery.deregister-delay=0");
        DiscoveryClient discovery = client.getBean(DiscoveryClient.class);
        await().until(() -> discovery.getInstances("orders").size() == 1);
        server.getBean(App.class).beforeDraining =
                () -> await().until(() -> discovery.getInstances("orders").isEmpty());
        App app = server.getBean(App.class);
        app.remoteDiscovery = discovery;

        FailingDisk.fail(server.getBean(Corrosion.class));
        server.close();

        assertThat(app.instancesWhenDraining).isZero();
    }

    @Test
    @Tag("long")
    void leavesTheClusterBeforeWebServerDrainsIfItsDiskHasJustStalled() {
        ConfigurableApplicationContext client =
                run("client", WebApplicationType.NONE, "corrosion.discovery.register=false");
        ConfigurableApplicationContext server = run(
                "server",
                WebApplicationType.SERVLET,
                "corrosion.discovery.deregister-delay=0",
                "spring.main.sources=" + WritingListener.class.getName());
        DiscoveryClient discovery = client.getBean(DiscoveryClient.class);
        await().until(() -> discovery.getInstances("orders").size() == 1);
        WritingListener listener = server.getBean(WritingListener.class);
        await().until(() -> listener.called);
        App app = server.getBean(App.class);
        app.beforeDraining =
                () -> await().until(() -> discovery.getInstances("orders").isEmpty());
        app.remoteDiscovery = discovery;
        Corrosion node = server.getBean(Corrosion.class);
        Path file = node.status().database();

        FailingDisk.whileStalled(node, () -> {
            listener.stalled.complete(node);
            AvailabilityChangeEvent.publish(server, ReadinessState.REFUSING_TRAFFIC);
            server.close();
        });

        assertThat(app.instancesWhenDraining).isZero();
        await().until(() -> !DatabaseLock.isTaken(file));
    }

    @Test
    @Tag("long")
    void waitsForListenerWhileItsDiskPauses() {
        ConfigurableApplicationContext server = run(
                "server",
                WebApplicationType.SERVLET,
                "corrosion.discovery.deregister-delay=0",
                "spring.main.sources=" + WritingListener.class.getName());
        WritingListener listener = server.getBean(WritingListener.class);
        await().until(() -> listener.called);
        CompletableFuture<Boolean> writtenBeforeDraining = new CompletableFuture<>();
        server.getBean(App.class).beforeDraining = () -> writtenBeforeDraining.complete(listener.written);
        Corrosion node = server.getBean(Corrosion.class);
        Thread stop = new Thread(server::close);

        FailingDisk.whileStalled(node, () -> {
            listener.stalled.complete(node);
            stop.start();
            await().during(Duration.ofSeconds(6)).until(stop::isAlive);
        });

        await().until(() -> !stop.isAlive());
        assertThat(writtenBeforeDraining).isCompletedWithValue(true);
    }

    @Test
    void publishesStatusAndRefusalOfTrafficOnceItCanWriteAgain() {
        ConfigurableApplicationContext server = run("server", WebApplicationType.NONE, "corrosion.discovery.port=80");
        Corrosion node = server.getBean(Corrosion.class);
        CorrosionServiceRegistry registry = server.getBean(CorrosionServiceRegistry.class);
        CorrosionRegistration registration = server.getBean(CorrosionRegistration.class);
        Statement statuses = Statement.of("SELECT status FROM services");

        FailingDisk.fail(node);
        registry.setStatus(registration, "OUT_OF_SERVICE");
        Map<String, String> status = registry.getStatus(registration);
        assertThat(status).containsEntry("status", "UP").containsEntry("overriddenStatus", "OUT_OF_SERVICE");
        assertThat(status.get("detail")).contains("OUT_OF_SERVICE is not published yet");
        FailingDisk.repair(node);
        await().until(() -> node.query(statuses).get(0).values().contains("OUT_OF_SERVICE"));

        registry.setStatus(registration, "UP");
        FailingDisk.fail(node);
        AvailabilityChangeEvent.publish(server, ReadinessState.REFUSING_TRAFFIC);
        FailingDisk.repair(node);
        await().until(() -> node.query(statuses).get(0).values().contains("OUT_OF_SERVICE"));
    }

    @Test
    void rollingShutdownCausesNoFailedRequests() {
        ConfigurableApplicationContext client =
                run("client", WebApplicationType.NONE, "corrosion.discovery.register=false");
        List<ConfigurableApplicationContext> servers = List.of(
                run("a", WebApplicationType.SERVLET),
                run("b", WebApplicationType.REACTIVE),
                run("c", WebApplicationType.SERVLET));
        DiscoveryClient discovery = client.getBean(DiscoveryClient.class);
        await().until(() -> discovery.getInstances("orders").size() == servers.size());
        Callers callers = new Callers(client.getBean(RestClient.Builder.class).build());

        callers.start();
        for (ConfigurableApplicationContext server : servers.subList(0, 2)) {
            int before = callers.answered.get();
            await().until(() -> callers.answered.get() > before + 200);
            server.close();
        }
        int before = callers.answered.get();
        await().until(() -> callers.answered.get() > before + 200);
        callers.stop();

        assertThat(callers.failures).isEmpty();
    }

    /** Its call lasts for as long as the disk stalls. */
    static class WritingListener {

        final CompletableFuture<Corrosion> stalled = new CompletableFuture<>();
        volatile boolean called;
        volatile boolean written;

        @CorrosionListener("SELECT service FROM services")
        void onResult(List<String> services) {
            if (!services.isEmpty()) {
                called = true;
                stalled.join().write(Statement.of("UPDATE machines SET zone = 'west'"));
                written = true;
            }
        }
    }

    /** Threads that send requests continuously. */
    private static final class Callers {
        private static final int THREADS = 4;

        final AtomicInteger answered = new AtomicInteger();
        final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
        private final RestClient orders;
        private final List<Thread> threads = new ArrayList<>();
        private volatile boolean stopped;

        Callers(RestClient orders) {
            this.orders = orders;
        }

        void start() {
            for (int i = 0; i < THREADS; i++) {
                Thread thread = new Thread(this::call, "caller-" + i);
                threads.add(thread);
                thread.start();
            }
        }

        private void call() {
            while (!stopped) {
                try {
                    orders.get().uri("http://orders/quick").retrieve().body(String.class);
                    answered.incrementAndGet();
                } catch (RuntimeException e) {
                    failures.add(e);
                }
            }
        }

        void stop() {
            stopped = true;
            await().until(() -> threads.stream().noneMatch(Thread::isAlive));
        }
    }

    @Test
    void manualRegistrationsFollowLifecycleOfContext() {
        ConfigurableApplicationContext client =
                run("client", WebApplicationType.NONE, "corrosion.discovery.register=false");
        ConfigurableApplicationContext server =
                run("server", WebApplicationType.NONE, "corrosion.discovery.register=false");
        DiscoveryClient discovery = client.getBean(DiscoveryClient.class);
        CorrosionServiceRegistry registry = server.getBean(CorrosionServiceRegistry.class);
        registry.register(registry.registration("reports").port(7).build());
        await().until(() -> discovery.getInstances("reports").size() == 1);

        server.stop();
        await().until(() -> discovery.getInstances("reports").isEmpty());
        server.start();
        await().until(() -> discovery.getInstances("reports").size() == 1);
        Corrosion node = server.getBean(Corrosion.class);
        await().untilAsserted(() -> assertThat(node.query(Statement.of(
                                "SELECT started_at FROM machines WHERE node_id = ?",
                                node.actorId().toString()))
                        .get(0)
                        .getLong("started_at"))
                .isEqualTo(node.status().startedAt().toEpochMilli()));
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @RestController
    static class App {

        final CountDownLatch requestStarted = new CountDownLatch(1);
        final CountDownLatch completeRequest = new CountDownLatch(1);
        volatile DiscoveryClient remoteDiscovery;
        volatile Integer instancesWhenDraining;
        volatile Runnable beforeDraining = () -> {};

        @GetMapping("/slow")
        String slow() throws InterruptedException {
            requestStarted.countDown();
            return completeRequest.await(DELAY.toMinutes(), TimeUnit.MINUTES) ? "done" : "timed out";
        }

        @GetMapping("/quick")
        String quick() {
            return "quick";
        }

        @Bean
        @LoadBalanced
        RestClient.Builder restClient() {
            return RestClient.builder();
        }

        /**
         * Applications in one process need separate event loops: with shared ones, the first application to stop would
         * shut them down for all.
         */
        @Bean
        ReactorResourceFactory ownEventLoops() {
            ReactorResourceFactory factory = new ReactorResourceFactory();
            factory.setUseGlobalResources(false);
            factory.setShutdownQuietPeriod(Duration.ZERO);
            return factory;
        }

        /** Records the instances seen by the client right before the web server starts to drain. */
        @Bean
        SmartLifecycle drainRecorder() {
            return new SmartLifecycle() {
                private boolean running;

                @Override
                public void start() {
                    running = true;
                }

                @Override
                public void stop() {
                    running = false;
                    beforeDraining.run();
                    if (remoteDiscovery != null) {
                        instancesWhenDraining =
                                remoteDiscovery.getInstances("orders").size();
                    }
                }

                @Override
                public boolean isRunning() {
                    return running;
                }

                @Override
                public int getPhase() {
                    return DEFAULT_PHASE - 1;
                }
            };
        }
    }
}
