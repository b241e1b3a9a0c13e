package dev.corrosion.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.ManualHeartbeats;
import dev.corrosion.spring.ServerSentEvents;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSession;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.ResponseEntity;
import org.springframework.http.codec.ServerSentEvent;
import org.springframework.session.MapSessionRepository;
import org.springframework.session.ReactiveMapSessionRepository;
import org.springframework.session.config.annotation.web.http.EnableSpringHttpSession;
import org.springframework.session.config.annotation.web.server.EnableSpringWebSession;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.WebSession;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Server-sent events end with the HTTP session in which they began. */
@Tag("long")
@ExtendWith(OutputCaptureExtension.class)
class StreamSessionTests {

    private static final String LOGIN = "SPRING_SECURITY_CONTEXT";
    private static final String NO_SESSION = "other=1";

    private final ExampleApplication application;

    enum Stack {
        MVC(WebApplicationType.SERVLET, ServletSessions.class),
        MVC_WITH_SPRING_SESSION(WebApplicationType.SERVLET, ServletSessions.class, ServletRepository.class),
        FLUX(WebApplicationType.REACTIVE, ReactiveSessions.class),
        FLUX_WITH_SPRING_SESSION(WebApplicationType.REACTIVE, ReactiveSessions.class, ReactiveRepository.class);

        private final WebApplicationType type;

        @SuppressWarnings("ImmutableEnumChecker") // never changed
        private final Class<?>[] beans;

        Stack(WebApplicationType type, Class<?>... beans) {
            this.type = type;
            this.beans = beans;
        }
    }

    @RestController
    record Streams(CorrosionTemplate corrosion, ServerSentEvents events) {

        @GetMapping("/plain")
        Flux<ServerSentEvent<String>> plain() {
            return events.of(Flux.just("first").concatWith(Flux.never()));
        }

        @GetMapping("/after-query")
        Flux<ServerSentEvent<String>> afterQuery() {
            return corrosion.queryOne(Long.class, "SELECT 1").flatMapMany(one -> plain());
        }

        @GetMapping("/entity")
        ResponseEntity<Flux<ServerSentEvent<String>>> entity() {
            return ResponseEntity.ok(plain());
        }

        @GetMapping("/later")
        Mono<ResponseEntity<Flux<ServerSentEvent<String>>>> later() {
            return corrosion.queryOne(Long.class, "SELECT 1").map(one -> entity());
        }
    }

    @RestController
    record ServletSessions(Streams streams) {

        @GetMapping("/with-session")
        Flux<ServerSentEvent<String>> withSession(HttpSession session, HttpServletResponse response)
                throws IOException {
            session.setAttribute("streams", true);
            // Otherwise the first event may commit the response while Spring Session is adding its cookie on this
            // thread.
            response.setContentType("text/event-stream");
            response.flushBuffer();
            return streams.plain();
        }

        @GetMapping("/session/{action}")
        String change(@PathVariable String action, HttpServletRequest request) {
            HttpSession session = request.getSession();
            switch (action) {
                case "login" -> session.setAttribute(LOGIN, "ann");
                case "invalidate" -> session.invalidate();
                case "rename" -> request.changeSessionId();
                case "forget" -> session.removeAttribute(LOGIN);
                case "shorten" -> session.setMaxInactiveInterval(1);
                default -> {
                    return String.valueOf(session.getAttribute(LOGIN));
                }
            }
            return "done";
        }
    }

    @RestController
    record ReactiveSessions(Streams streams) {

        @GetMapping("/with-session")
        Flux<ServerSentEvent<String>> withSession(WebSession session) {
            session.getAttributes().put("streams", true);
            return streams.plain();
        }

        @GetMapping("/session/{action}")
        Mono<String> change(@PathVariable String action, WebSession session) {
            Mono<?> change =
                    switch (action) {
                        case "login" ->
                            Mono.fromRunnable(() -> session.getAttributes().put(LOGIN, "ann"));
                        case "invalidate" -> session.invalidate();
                        case "rename" -> session.changeSessionId();
                        case "forget" ->
                            Mono.fromRunnable(() -> session.getAttributes().remove(LOGIN));
                        case "shorten" -> Mono.fromRunnable(() -> session.setMaxIdleTime(Duration.ofSeconds(1)));
                        default -> Mono.empty();
                    };
            return change.then(Mono.fromSupplier(
                    () -> String.valueOf(session.getAttributes().get(LOGIN))));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableSpringHttpSession
    static class ServletRepository {

        @Bean
        MapSessionRepository sessions() {
            return new MapSessionRepository(new ConcurrentHashMap<>());
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableSpringWebSession
    static class ReactiveRepository {

        @Bean
        ReactiveMapSessionRepository sessions() {
            return new ReactiveMapSessionRepository(new ConcurrentHashMap<>());
        }
    }

    StreamSessionTests(@TempDir Path directory) throws Exception {
        application = new ExampleApplication(directory);
    }

    @AfterEach
    void stop() throws Exception {
        application.close();
    }

    private HttpResponse<Stream<String>> get(String path, String cookie) throws Exception {
        return application.send(application.request(path).header("Cookie", cookie));
    }

    private static String cookie(HttpResponse<?> response) {
        return response.headers().firstValue("Set-Cookie").orElseThrow().replaceAll(";.*", "");
    }

    private List<String> change(String action, String cookie) throws Exception {
        return get("/session/" + action, cookie).body().toList();
    }

    private String logIn() throws Exception {
        return cookie(get("/session/login", NO_SESSION));
    }

    /** Returns the heartbeats of a stream that has begun. */
    private static Iterator<String> beats(HttpResponse<Stream<String>> response) {
        Iterator<String> lines = response.body()
                .filter(line -> line.startsWith(":") || line.startsWith("data:"))
                .iterator();
        assertThat(lines.next()).isEqualTo("data:first");
        return lines;
    }

    private ManualHeartbeats heartbeats() {
        return application.context().getBean(ManualHeartbeats.class);
    }

    /** A heartbeat is left out while the server still writes an event, so this repeats it until the stream shows something. */
    private boolean survivesHeartbeat(Iterator<String> stream) {
        CompletableFuture<Boolean> next = CompletableFuture.supplyAsync(
                () -> stream.hasNext() && stream.next().startsWith(":"), task -> new Thread(task).start());
        await().until(() -> {
            if (!next.isDone()) {
                heartbeats().beat();
            }
            return next.isDone();
        });
        return next.join();
    }

    private void assertEnds(Iterator<String> stream, String description) {
        await().until(() -> heartbeats().streams() == 1);
        heartbeats().beat();
        assertThat(survivesHeartbeat(stream)).as(description).isFalse();
        await().until(() -> heartbeats().streams() == 0);
    }

    @ParameterizedTest
    @EnumSource
    void aStreamEndsWithItsSessionAndWithNoOther(Stack stack, CapturedOutput output) throws Exception {
        application
                .with(ExampleApplication.WithoutLogin.class, ManualHeartbeats.class, Streams.class)
                .with(stack.beans)
                .start(stack.type);

        for (String path : List.of("/with-session", "/plain", "/after-query", "/entity", "/later")) {
            for (String logout : List.of("invalidate", "rename", "forget")) {
                String session = logIn();
                Iterator<String> stream = beats(get(path, session));
                await().until(() -> heartbeats().streams() == 1);
                change(logout, session);

                assertEnds(stream, path + " after " + logout);
                assertThat(change("show", session))
                        .as("the login after the stream")
                        .containsExactly("null");
            }
        }

        HttpResponse<Stream<String>> first = get("/with-session", NO_SESSION);
        Iterator<String> ofNewSession = beats(first);
        change("invalidate", cookie(first));
        assertEnds(ofNewSession, "a stream that has started its session");

        HttpResponse<Stream<String>> anonymous = get("/plain", "SESSION=unknown; JSESSIONID=unknown");
        assertThat(anonymous.headers().allValues("Set-Cookie")).isEmpty();
        List<Iterator<String>> others =
                List.of(beats(anonymous), beats(get("/plain", logIn())), beats(get("/with-session", NO_SESSION)));
        String idle = logIn();
        Iterator<String> ofIdleSession = beats(get("/with-session", idle));
        change("shorten", idle);
        // Never ends if the checks keep the session alive.
        await().until(() -> !survivesHeartbeat(ofIdleSession));
        assertThat(change("show", idle)).containsExactly("null");
        await().until(() -> heartbeats().streams() == others.size());
        assertThat(others).allMatch(this::survivesHeartbeat);
        assertThat(output).doesNotContain(" WARN ", " ERROR ");
    }
}
