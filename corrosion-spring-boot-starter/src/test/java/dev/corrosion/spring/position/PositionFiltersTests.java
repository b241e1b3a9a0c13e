package dev.corrosion.spring.position;

import static dev.corrosion.spring.position.FakeProcess.actor;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.Cookie;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.ResponseCookie;
import org.springframework.mock.http.server.reactive.MockServerHttpRequest;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.mock.web.server.MockServerWebExchange;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

class PositionFiltersTests {

    private final AtomicLong nanos = new AtomicLong();
    private final FakeProcess writer = new FakeProcess(2, true, nanos);
    private final FakeProcess reader = new FakeProcess(3, true, nanos);

    private MockHttpServletResponse serve(String method, FilterChain controller) throws IOException, ServletException {
        MockHttpServletResponse response = new MockHttpServletResponse();
        new PositionFilter(() -> writer.positions, 1)
                .doFilter(new MockHttpServletRequest(method, "/"), response, controller);
        return response;
    }

    private void assertNames(@Nullable String position, long version) {
        assertThat(reader.receives(position).position().writes())
                .extracting(Position.Write::version)
                .containsExactly(version);
    }

    @ParameterizedTest
    @CsvSource({
        "POST, 200, false, true",
        "DELETE, 500, false, true",
        "GET, 200, false, false",
        "HEAD, 200, false, false",
        "GET, 304, false, false",
        "GET, 301, false, false",
        "GET, 302, false, true",
        "GET, 200, true, true"
    })
    void cacheableResponsesStayAsTheyAre(String method, int status, boolean setsCookie, boolean getsPosition)
            throws IOException, ServletException {
        writer.global.writes(1);

        MockHttpServletResponse servlet = serve(method, (request, response) -> {
            ((HttpServletResponse) response).setStatus(status);
            if (setsCookie) {
                ((HttpServletResponse) response).addCookie(new Cookie("SESSION", "1"));
            }
        });
        MockServerWebExchange reactive =
                MockServerWebExchange.from(MockServerHttpRequest.method(HttpMethod.valueOf(method), "/"));
        new PositionWebFilter(writer.positions)
                .filter(reactive, exchange -> {
                    exchange.getResponse().setRawStatusCode(status);
                    if (setsCookie) {
                        exchange.getResponse()
                                .addCookie(ResponseCookie.from("SESSION", "1").build());
                    }
                    return exchange.getResponse().setComplete();
                })
                .block();

        HttpHeaders headers = reactive.getResponse().getHeaders();
        assertThat(servlet.containsHeader(Positions.HEADER)).isEqualTo(getsPosition);
        assertThat(headers.containsHeader(Positions.HEADER)).isEqualTo(getsPosition);
        for (List<String> cookies :
                List.of(servlet.getHeaders(HttpHeaders.SET_COOKIE), headers.getOrEmpty(HttpHeaders.SET_COOKIE))) {
            assertThat(cookies)
                    .hasSize((setsCookie ? 1 : 0) + (getsPosition ? 2 : 0))
                    .filteredOn(cookie -> cookie.startsWith(Positions.COOKIE))
                    .allSatisfy(cookie -> assertThat(cookie).contains("Path=/", "Max-Age=10", "HttpOnly"));
        }
    }

    interface Commit {
        void of(HttpServletResponse response) throws IOException;
    }

    @Test
    void servletResponseHasTheLastWriteBeforeEachKindOfCommit() throws IOException, ServletException {
        List<Commit> commits = List.of(
                response -> {},
                HttpServletResponse::flushBuffer,
                response -> response.sendError(409),
                response -> response.sendError(409, "conflict"),
                response -> response.sendRedirect("/next"),
                response -> response.sendRedirect("/next", 303),
                response -> response.getOutputStream().write(new byte[100_000]),
                response -> response.getOutputStream().flush(),
                HttpServletResponse::reset);
        long version = 0;
        for (Commit commit : commits) {
            long last = version += 2;
            MockHttpServletResponse answer = serve("POST", (request, response) -> {
                writer.global.writes(last - 1);
                response.getOutputStream().write(' ');
                writer.global.writes(last);
                commit.of((HttpServletResponse) response);
            });

            assertNames(answer.getHeader(Positions.HEADER), last);
            assertThat(answer.getHeaders(HttpHeaders.SET_COOKIE)).hasSize(2);
        }
    }

    @Test
    void textOfAWriterGetsAPosition() throws IOException, ServletException {
        MockHttpServletResponse answer = serve("POST", (request, response) -> {
            writer.global.writes(1);
            response.getWriter().append("done").close();
        });

        assertNames(answer.getHeader(Positions.HEADER), 1);
        assertThat(answer.getContentAsString()).isEqualTo("done");
    }

    @Test
    void requestsBeyondTheShareOfThreadsDoNotWait() throws Exception {
        writer.global.writes(1);
        String position = requireNonNull(writer.response(null));
        PositionFilter filter = new PositionFilter(() -> reader.positions, 1);
        List<FutureTask<Boolean>> requests = List.of(request(filter, position), request(filter, position));
        new Thread(requests.get(0)).start();
        await().until(() -> reader.global.waiting() == 1 && filter.freeThreads() == 0);

        requests.get(1).run();

        assertThat(requests.get(1).get()).isTrue();
        assertThat(reader.positions.counts().count(false)).isOne();
        assertThat(requests.get(0)).isNotDone();
        reader.global.applies(actor(2), 1);
        assertThat(requests.get(0).get()).isTrue();
        assertThat(filter.freeThreads()).isOne();
    }

    private static FutureTask<Boolean> request(PositionFilter filter, String position) {
        return new FutureTask<>(() -> {
            MockHttpServletRequest request = new MockHttpServletRequest("GET", "/");
            request.setCookies(new Cookie(Positions.COOKIE, position));
            MockHttpServletResponse response = new MockHttpServletResponse();
            filter.doFilter(request, response, (served, answer) -> answer.flushBuffer());
            return response.isCommitted();
        });
    }

    /** WebFlux on Tomcat calls controllers on threads that may block. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reactiveRequestWaitsWithoutAThreadAndGoesOnWithTheSameKindOfThread(boolean onEventLoop) {
        writer.global.writes(1);
        MockServerWebExchange request = MockServerWebExchange.from(
                MockServerHttpRequest.get("/").header(Positions.HEADER, requireNonNull(writer.response(null))));
        CompletableFuture<Thread> served = new CompletableFuture<>();

        Mono.fromRunnable(() -> new PositionWebFilter(reader.positions)
                        .filter(request, exchange -> {
                            served.complete(Thread.currentThread());
                            return Mono.empty();
                        })
                        .subscribe())
                .subscribeOn(onEventLoop ? Schedulers.parallel() : Schedulers.immediate())
                .block();

        assertThat(served).isNotDone();
        reader.global.applies(actor(2), 1);
        assertThat(served.join()).isNotSameAs(Thread.currentThread());
        assertThat(Schedulers.isNonBlockingThread(served.join())).isEqualTo(onEventLoop);
    }
}
