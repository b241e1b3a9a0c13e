package dev.corrosion.spring.position;

import static dev.corrosion.spring.position.WebStack.cookies;
import static org.assertj.core.api.Assertions.assertThat;

import jakarta.servlet.AsyncContext;
import jakarta.servlet.AsyncEvent;
import jakarta.servlet.AsyncListener;
import jakarta.servlet.http.Cookie;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.reactor.netty.NettyReactiveWebServerFactory;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.WebServer;
import org.springframework.http.HttpHeaders;
import org.springframework.http.ResponseCookie;
import org.springframework.web.server.WebHandler;
import org.springframework.web.server.adapter.WebHttpHandlerBuilder;
import reactor.core.publisher.Mono;

/** What real servers send, if the application changes a response until its commit. */
@NullUnmarked
@Tag("medium")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ResponseCommitTests {

    private interface Handler {
        void handle(HttpServletRequest request, HttpServletResponse response) throws IOException;
    }

    private interface Work {
        void of(HttpServletResponse response) throws IOException;
    }

    private final AtomicLong nanos = new AtomicLong();
    private final AtomicLong version = new AtomicLong();
    private final FakeProcess writer = new FakeProcess(2, true, nanos);
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private WebServer tomcat;
    private WebServer netty;
    private volatile Handler servlet;
    private volatile WebHandler reactive;

    @BeforeAll
    void start(@TempDir Path directory) {
        TomcatServletWebServerFactory servlets = new TomcatServletWebServerFactory(0);
        servlets.setAddress(InetAddress.getLoopbackAddress());
        servlets.setBaseDirectory(directory.toFile());
        tomcat = servlets.getWebServer(context -> {
            var filter = context.addFilter("positions", new PositionFilter(() -> writer.positions, 1));
            filter.setAsyncSupported(true);
            filter.addMappingForUrlPatterns(null, false, "/*");
            var registration = context.addServlet("application", new HttpServlet() {
                @Override
                protected void service(HttpServletRequest request, HttpServletResponse response) throws IOException {
                    servlet.handle(request, response);
                }
            });
            registration.setAsyncSupported(true);
            registration.addMapping("/*");
        });
        tomcat.start();
        NettyReactiveWebServerFactory handlers = new NettyReactiveWebServerFactory(0);
        handlers.setAddress(InetAddress.getLoopbackAddress());
        netty = handlers.getWebServer(WebHttpHandlerBuilder.webHandler(exchange -> reactive.handle(exchange))
                .filter(new PositionWebFilter(writer.positions))
                .build());
        netty.start();
    }

    @AfterAll
    void stop() {
        tomcat.stop();
        tomcat.destroy();
        netty.stop();
    }

    private void write() {
        writer.global.writes(version.incrementAndGet());
    }

    private HttpHeaders send(WebServer server, String method) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.getPort()))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        HttpResponse<Void> response = client.send(request, HttpResponse.BodyHandlers.discarding());
        assertThat(response.statusCode()).isLessThan(400);
        HttpHeaders headers = new HttpHeaders();
        response.headers().map().forEach(headers::addAll);
        return headers;
    }

    private HttpHeaders serve(String method, Handler handler) throws Exception {
        servlet = handler;
        return send(tomcat, method);
    }

    private HttpHeaders react(String method, WebHandler handler) throws Exception {
        reactive = handler;
        return send(netty, method);
    }

    /** Checks that these cookies come first, and that each of the others and the header name the last write. */
    private void assertPositionFollows(HttpHeaders response, String... others) {
        List<Map.Entry<String, String>> all = List.copyOf(cookies(response).entrySet());
        assertThat(all).hasSizeGreaterThan(others.length).hasSameSizeAs(response.getOrEmpty(HttpHeaders.SET_COOKIE));
        assertThat(all.subList(0, others.length)).extracting(Map.Entry::getKey).containsExactly(others);
        all.subList(others.length, all.size()).forEach(cookie -> assertNamesLastWrite(cookie.getValue()));
        assertNamesLastWrite(response.getFirst(Positions.HEADER));
    }

    private void assertNamesLastWrite(String position) {
        FakeProcess reader = new FakeProcess(3, true, nanos);
        reader.global.applies(writer.global.id, version.get() - 1);
        assertThat(reader.request(position)).isNotDone();
    }

    private void later(AsyncContext async, Work work, Runnable end) {
        async.start(() -> {
            try {
                write();
                work.of((HttpServletResponse) async.getResponse());
                end.run();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    @Test
    void completedAsynchronousResponseHasAPosition() throws Exception {
        List<Work> answers = List.of(
                response -> response.setStatus(204),
                response -> response.getWriter().print("done"),
                response -> response.getOutputStream().write(new byte[100_000]),
                response -> response.sendRedirect("/next"));
        for (Work answer : answers) {
            assertPositionFollows(serve("POST", (request, response) -> {
                AsyncContext async = request.startAsync();
                later(async, answer, async::complete);
            }));
            assertPositionFollows(serve("POST", (request, response) -> {
                AsyncContext async = request.startAsync(request, response);
                later(async, answer, async::complete);
            }));
            assertPositionFollows(serve("POST", (request, response) -> {
                request.startAsync();
                AsyncContext async = request.getAsyncContext();
                later(async, answer, async::complete);
            }));
        }
    }

    @Test
    void responseThatAListenerCompletesHasAPosition() throws Exception {
        assertPositionFollows(serve("POST", (request, response) -> {
            AsyncContext async = request.startAsync();
            async.setTimeout(1);
            async.addListener(new AsyncListener() {
                @Override
                public void onTimeout(AsyncEvent event) throws IOException {
                    write();
                    event.getAsyncContext().complete();
                }

                @Override
                public void onComplete(AsyncEvent event) {}

                @Override
                public void onError(AsyncEvent event) {}

                @Override
                public void onStartAsync(AsyncEvent event) {}
            });
        }));
    }

    /** An application that polls keeps its open contexts in a set, and its listeners remove them. */
    @Test
    void listenersGetTheContextThatTheApplicationHas() throws Exception {
        Set<AsyncContext> open = ConcurrentHashMap.newKeySet();
        AsyncListener removing = new AsyncListener() {
            @Override
            public void onTimeout(AsyncEvent event) {
                open.remove(event.getAsyncContext());
                event.getAsyncContext().complete();
            }

            @Override
            public void onComplete(AsyncEvent event) {}

            @Override
            public void onError(AsyncEvent event) {}

            @Override
            public void onStartAsync(AsyncEvent event) {}
        };
        for (boolean supplies : List.of(false, true)) {
            serve("GET", (request, response) -> {
                AsyncContext async = request.startAsync();
                open.add(async);
                async.setTimeout(1);
                if (supplies) {
                    async.addListener(removing, request, response);
                } else {
                    async.addListener(removing);
                }
            });

            assertThat(open).isEmpty();
        }
    }

    @Test
    void cookieAfterAShortBodyNeitherReplacesNorFollowsThePosition() throws Exception {
        List<Consumer<HttpServletResponse>> logins = List.of(
                response -> response.setHeader("set-cookie", "token=1"),
                response -> response.addHeader("Set-Cookie", "token=1"),
                response -> response.addCookie(new Cookie("token", "1")));
        for (Consumer<HttpServletResponse> login : logins) {
            for (int rest : List.of(0, 100_000)) {
                assertPositionFollows(
                        serve("POST", (request, response) -> {
                            write();
                            response.getWriter().print("{}");
                            login.accept(response);
                            if (rest > 0) {
                                response.getWriter().print(" ".repeat(rest));
                            }
                        }),
                        "token");
            }
        }
    }

    @Test
    void sessionOfTomcatAfterAShortBodyComesFirst() throws Exception {
        assertPositionFollows(
                serve("POST", (request, response) -> {
                    write();
                    response.getWriter().print("{}");
                    request.getSession();
                }),
                "JSESSIONID");
    }

    @Test
    void redirectThatBecomesCacheableAfterItsBodyLosesThePosition() throws Exception {
        write();
        List<Consumer<HttpServletResponse>> changes =
                List.of(response -> response.setHeader("Cache-Control", "public"), response -> response.setStatus(301));
        for (Consumer<HttpServletResponse> change : changes) {
            HttpHeaders headers = serve("GET", (request, response) -> {
                response.setStatus(302);
                response.getWriter().print("moved");
                change.accept(response);
            });

            assertThat(headers.containsHeader(HttpHeaders.SET_COOKIE)).isFalse();
            assertThat(headers.containsHeader(Positions.HEADER)).isFalse();
        }
    }

    @Test
    void cookieOfALoginOnWebFluxComesFirst() throws Exception {
        write();
        for (String method : List.of("POST", "GET")) {
            assertPositionFollows(
                    react(method, exchange -> exchange.getSession()
                            .doOnNext(session -> session.getAttributes().put("user", "ann"))
                            .then()),
                    "SESSION");
            assertPositionFollows(
                    react(
                            method,
                            exchange -> Mono.fromRunnable(() -> exchange.getResponse()
                                    .addCookie(ResponseCookie.from("token", "1").build()))),
                    "token");
        }
    }

    @Test
    void actionBeforeTheCommitOnWebFluxMayWriteAndSetACookie() throws Exception {
        write();
        assertPositionFollows(
                react("POST", exchange -> {
                    exchange.getResponse()
                            .beforeCommit(() -> Mono.fromRunnable(() -> {
                                write();
                                exchange.getResponse()
                                        .addCookie(ResponseCookie.from("token", "1")
                                                .build());
                            }));
                    return exchange.getResponse().setComplete();
                }),
                "token");
    }

    @Test
    void loginAtAGatewayOnWebFluxComesBeforeTheCookiesOfItsRoute() throws Exception {
        HttpHeaders routed = serve("POST", (request, response) -> write());
        nanos.addAndGet(Position.LIFETIME.toNanos());

        assertPositionFollows(
                react("POST", exchange -> {
                    HttpHeaders headers = exchange.getResponse().getHeaders();
                    headers.addAll(HttpHeaders.SET_COOKIE, routed.getOrEmpty(HttpHeaders.SET_COOKIE));
                    headers.addAll(Positions.HEADER, routed.getOrEmpty(Positions.HEADER));
                    return exchange.getSession()
                            .doOnNext(session -> session.getAttributes().put("user", "ann"))
                            .then();
                }),
                "SESSION");
    }
}
