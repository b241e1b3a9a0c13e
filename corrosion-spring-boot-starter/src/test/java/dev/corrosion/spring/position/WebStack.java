package dev.corrosion.spring.position;

import static org.awaitility.Awaitility.await;

import jakarta.servlet.http.Cookie;
import jakarta.servlet.http.HttpServletResponse;
import java.net.HttpCookie;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.mock.http.server.reactive.MockServerHttpRequest;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.mock.web.server.MockServerWebExchange;

/** Sends requests for {@code http://shop.test:8080} through the filter of a process. */
enum WebStack {
    WEB_MVC {
        @Override
        CompletableFuture<HttpHeaders> send(FakeProcess to, Call call) {
            MockHttpServletRequest request = new MockHttpServletRequest(call.method, "/");
            request.setServerName(ADDRESS.getHost());
            request.setServerPort(ADDRESS.getPort());
            call.headers.forEach((name, values) -> values.forEach(value -> request.addHeader(name, value)));
            request.setCookies(call.cookies.entrySet().stream()
                    .map(cookie -> new Cookie(cookie.getKey(), cookie.getValue()))
                    .toArray(Cookie[]::new));
            PositionFilter filter = new PositionFilter(() -> to.positions, 1);
            CompletableFuture<HttpHeaders> answer = new CompletableFuture<>();
            Thread thread = new Thread(() -> {
                try {
                    MockHttpServletResponse response = new MockHttpServletResponse();
                    filter.doFilter(request, response, (served, given) -> {
                        HttpServletResponse http = (HttpServletResponse) given;
                        http.setStatus(call.status);
                        call.answer.forEach((name, values) -> values.forEach(value -> http.addHeader(name, value)));
                    });
                    HttpHeaders headers = new HttpHeaders();
                    response.getHeaderNames().forEach(name -> headers.addAll(name, response.getHeaders(name)));
                    answer.complete(headers);
                } catch (Exception e) {
                    answer.completeExceptionally(e);
                }
            });
            thread.setDaemon(true);
            thread.start();
            await().pollInterval(Duration.ofMillis(1)).until(() -> answer.isDone() || filter.freeThreads() == 0);
            return answer;
        }
    },

    WEBFLUX {
        @Override
        CompletableFuture<HttpHeaders> send(FakeProcess to, Call call) {
            var request = MockServerHttpRequest.method(HttpMethod.valueOf(call.method), ADDRESS)
                    .headers(call.headers);
            call.cookies.forEach((name, value) -> request.cookie(new org.springframework.http.HttpCookie(name, value)));
            MockServerWebExchange exchange = MockServerWebExchange.from(request);
            return new PositionWebFilter(to.positions)
                    .filter(exchange, served -> {
                        served.getResponse().setRawStatusCode(call.status);
                        served.getResponse().getHeaders().addAll(call.answer);
                        return served.getResponse().setComplete();
                    })
                    .toFuture()
                    .thenApply(done -> exchange.getResponse().getHeaders());
        }
    };

    private static final URI ADDRESS = URI.create("http://shop.test:8080/");

    /** Returns when the request is answered with these headers, or has begun to wait. */
    abstract CompletableFuture<HttpHeaders> send(FakeProcess to, Call call);

    /** Returns the names and values of the cookies that a response sets, in their order. */
    static Map<String, String> cookies(HttpHeaders response) {
        return response.getOrEmpty(HttpHeaders.SET_COOKIE).stream()
                .map(line -> HttpCookie.parse(line).get(0))
                .collect(Collectors.toMap(
                        HttpCookie::getName, HttpCookie::getValue, (first, last) -> last, LinkedHashMap::new));
    }

    /** A request, and what the application answers. */
    static final class Call {

        private final String method;
        private final HttpHeaders headers = new HttpHeaders();
        private final HttpHeaders answer = new HttpHeaders();
        private Map<String, String> cookies = Map.of();
        private int status = 200;

        Call(String method) {
            this.method = method;
        }

        Call with(Map<String, String> jar) {
            cookies = new LinkedHashMap<>(jar);
            return this;
        }

        /** @param lines such as {@code Origin: null}, separated by {@code |} */
        Call with(String lines) {
            add(headers, lines);
            return this;
        }

        Call answered(int code, String lines) {
            status = code;
            add(answer, lines);
            return this;
        }

        private static void add(HttpHeaders to, String lines) {
            for (String line : List.of(lines.split("\\|", -1))) {
                String[] parts = line.split(": ", 2);
                if (parts.length == 2) {
                    to.add(parts[0], parts[1]);
                }
            }
        }
    }
}
