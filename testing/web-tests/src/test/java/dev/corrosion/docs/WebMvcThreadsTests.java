package dev.corrosion.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import dev.corrosion.Corrosion;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.tomcat.TomcatConnectorCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.task.AsyncTaskExecutor;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.core.task.TaskDecorator;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.servlet.config.annotation.AsyncSupportConfigurer;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerAdapter;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;

/** Web MVC writes streams on the threads of an executor, and a client that does not read keeps its thread. */
@Tag("long")
@ExtendWith(OutputCaptureExtension.class)
class WebMvcThreadsTests {

    private static final ThreadLocal<Boolean> DECORATED = new ThreadLocal<>();
    private static final String STREAM = "/inbox/ann";

    private final ExampleApplication application;
    private final List<Socket> stalled = new ArrayList<>();

    @RestController
    record Others() {

        /** Web MVC asks for the next element on the thread that has written the last. The request's thread may produce the first few. */
        @GetMapping(path = "/thread", produces = "text/event-stream")
        Flux<String> thread() {
            return Flux.<String>generate(
                            sink -> sink.next(Thread.currentThread().getName() + " " + DECORATED.get()))
                    .takeUntil(thread -> !thread.startsWith("http-"));
        }

        @GetMapping("/callable")
        Callable<String> callable() {
            return () -> Thread.currentThread().getName();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Decorated {

        @Bean
        TaskDecorator decorator() {
            return task -> () -> {
                DECORATED.set(true);
                try {
                    task.run();
                } finally {
                    DECORATED.remove();
                }
            };
        }
    }

    /** Gives the executor of Spring Boot a decorator that is no bean. */
    @Configuration(proxyBeanMethods = false)
    static class DecoratedLater implements BeanPostProcessor {

        @Override
        public Object postProcessBeforeInitialization(Object bean, String name) {
            if (bean instanceof ThreadPoolTaskExecutor executor) {
                executor.setTaskDecorator(new Decorated().decorator());
            }
            return bean;
        }
    }

    /** As small as that of Spring Boot, and with its name. */
    @Configuration(proxyBeanMethods = false)
    static class OwnBean {

        @Bean
        ThreadPoolTaskExecutor applicationTaskExecutor() {
            ThreadPoolTaskExecutor own = new ThreadPoolTaskExecutor();
            own.setCorePoolSize(8);
            own.setThreadNamePrefix("own-");
            return own;
        }
    }

    /** Leaves the executor of Spring Boot to others. */
    @Configuration(proxyBeanMethods = false)
    static class OwnConfigurer implements WebMvcConfigurer {

        @Override
        public void configureAsyncSupport(AsyncSupportConfigurer configurer) {
            configurer.setTaskExecutor(new SimpleAsyncTaskExecutor("own-"));
        }
    }

    /** On loopback, the system would take megabytes before a write blocks. */
    @Configuration(proxyBeanMethods = false)
    static class SmallBuffers {

        @Bean
        TomcatConnectorCustomizer sendBuffer() {
            return connector -> connector.setProperty("socket.txBufSize", "8192");
        }
    }

    WebMvcThreadsTests(@TempDir Path directory) throws Exception {
        application = new ExampleApplication(directory).withReadme().with(Others.class);
    }

    @AfterEach
    void stop() throws Exception {
        for (Socket socket : stalled) {
            socket.close();
        }
        application.close();
    }

    /** Reads two events. Web MVC has then finished with the first. */
    private void follow(String path) throws Exception {
        try (Stream<String> body = application.send(application.request(path)).body()) {
            Iterator<String> events = body.filter(line -> line.contains("[")).iterator();
            events.next();
            application.write("INSERT INTO messages SELECT 'ann', count(*), 'hello' FROM messages");
            assertThat(events.next()).contains("hello");
        }
    }

    private String writingThread() throws Exception {
        Iterator<String> threads = ExampleApplication.data(application.send(application.request("/thread")));
        String last = threads.next();
        while (threads.hasNext()) {
            last = threads.next();
        }
        return last;
    }

    @ParameterizedTest
    @ValueSource(classes = {Decorated.class, DecoratedLater.class})
    void onlyStreamsLeaveTheDefaultExecutorAndKeepItsDecorator(Class<?> decorated) throws Exception {
        application.with(decorated).start(WebApplicationType.SERVLET);

        assertThat(writingThread()).isEqualTo("corrosion-streams true");
        assertThat(application.send(application.request("/callable")).body())
                .singleElement()
                .asString()
                .startsWith("task-");
    }

    @ParameterizedTest
    @ValueSource(classes = {OwnBean.class, OwnConfigurer.class})
    void anExecutorOfTheApplicationStays(Class<?> own) throws Exception {
        application.with(own).start(WebApplicationType.SERVLET);

        assertThat(writingThread()).startsWith("own-");
    }

    @ParameterizedTest
    @ValueSource(strings = {"core-size=8", "queue-capacity=0"})
    void aPoolThatTheApplicationHasSizedStays(String setting) throws Exception {
        application
                .withProperties(List.of("spring.task.execution.pool." + setting))
                .start(WebApplicationType.SERVLET);

        assertThat(writingThread()).startsWith("task-");
    }

    @Test
    void stalledClientsDelayNobody(CapturedOutput output) throws Exception {
        passStalledClients(List.of(), 200);

        assertThat(output).doesNotContain(" WARN ");
    }

    @Test
    void healthWarnsWhileStalledClientsHoldAllThreads() throws Exception {
        application.start(WebApplicationType.SERVLET);
        Corrosion node = application.context().getBean(Corrosion.class);
        CountDownLatch reading = new CountDownLatch(1);
        try {
            AsyncTaskExecutor executor = (AsyncTaskExecutor) ReflectionTestUtils.getField(
                    application.context().getBean(RequestMappingHandlerAdapter.class), "taskExecutor");
            for (int i = 0; i <= Schedulers.DEFAULT_BOUNDED_ELASTIC_SIZE + 250; i++) {
                Objects.requireNonNull(executor).execute(new FutureTask<>(() -> reading.await(1, TimeUnit.HOURS)));
            }

            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(node.status().warnings())
                            .anyMatch(warning -> warning.contains("corrosion-streams") && warning.contains("clients")));
        } finally {
            reading.countDown();
        }
    }

    @Test
    @EnabledForJreRange(minVersion = 24)
    void withVirtualThreadsMoreStalledClientsDelayNobody() throws Exception {
        passStalledClients(List.of("spring.threads.virtual.enabled=true"), 400);
    }

    private void passStalledClients(List<String> setting, int clients) throws Exception {
        application
                .withProperties(setting)
                .with(SmallBuffers.class)
                .withProperties(List.of("server.tomcat.connection-timeout=1h")) // ends a blocked write
                .start(WebApplicationType.SERVLET);
        for (int i = 0; i < clients; i++) {
            Socket socket = new Socket();
            stalled.add(socket);
            socket.setReceiveBufferSize(1024);
            socket.setSoTimeout(120_000);
            socket.connect(
                    new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), application.port()));
            socket.getOutputStream()
                    .write("GET /inbox/slow HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(socket.getInputStream().read()).isEqualTo('H');
        }
        application.write("INSERT INTO messages VALUES ('slow', '1', ?)", "~".repeat(200_000));
        for (Socket socket : stalled) { // until the write of the large event has begun
            while (socket.getInputStream().readNBytes(1)[0] != '~') {}
        }

        assertTimeoutPreemptively(Duration.ofMinutes(2), () -> follow(STREAM));
    }
}
