package dev.corrosion.spring.position;

import static dev.corrosion.spring.position.FakeProcess.actor;
import static dev.corrosion.spring.position.FakeProcess.member;
import static dev.corrosion.spring.position.WebStack.cookies;
import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionException;
import dev.corrosion.Member.State;
import dev.corrosion.spring.position.WebStack.Call;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.http.HttpHeaders;

/** What a browser sends and gets, on both web stacks. */
@Tag("medium")
@ParameterizedClass
@EnumSource(WebStack.class)
class BrowserPositionsTests {

    private static final String OTHER_ORIGIN = "Origin: http://page.test";

    private final AtomicLong nanos = new AtomicLong();
    private final FakeProcess writer = new FakeProcess(2, true, nanos);
    private final FakeProcess reader = new FakeProcess(3, true, nanos);
    private final Map<String, String> jar = new LinkedHashMap<>();
    private final WebStack stack;

    BrowserPositionsTests(WebStack stack) {
        this.stack = stack;
    }

    private HttpHeaders post(FakeProcess to) {
        return stack.send(to, new Call("POST").with(jar)).join();
    }

    private CompletableFuture<HttpHeaders> get(String headers) {
        return stack.send(reader, new Call("GET").with(jar).with(headers));
    }

    /** Sends the requests before any answer has arrived. */
    private void postAtOnce(List<FakeProcess> instances) {
        instances.stream().map(this::post).toList().forEach(response -> jar.putAll(cookies(response)));
    }

    private List<FakeProcess> writers(int first, int count) {
        List<FakeProcess> all = new ArrayList<>();
        for (int number = first; number < first + count; number++) {
            FakeProcess process = new FakeProcess(number, true, nanos);
            process.global.writes(1);
            all.add(process);
        }
        return all;
    }

    @Test
    void readWaitsForAllWritesThatWereSentAtOnce() {
        postAtOnce(writers(10, 6));

        assertThat(get("")).isNotDone();

        assertThat(reader.global.waiting()).isEqualTo(6);
    }

    @Test
    void processesOfOneAgentKeepTheirCookiesApart() {
        FakeProcess neighbour = new FakeProcess(2, true, nanos);
        neighbour.global.writes(1);
        writer.global.writes(2);
        postAtOnce(List.of(writer, neighbour));
        reader.global.applies(actor(2), 1);

        assertThat(get("")).isNotDone();
    }

    @Test
    void writesOfCalledServicesSurviveRequestsAtOnce() {
        List<FakeProcess> callers = List.of(new FakeProcess(4, false, nanos), new FakeProcess(5, false, nanos));
        List<FakeProcess> called = writers(10, 2);
        for (int i = 0; i < 2; i++) {
            callers.get(i).positions.returned(post(called.get(i)).getFirst(Positions.HEADER));
        }
        postAtOnce(callers);

        assertThat(get("")).isNotDone();

        assertThat(reader.global.waiting()).isEqualTo(2);
    }

    @Test
    void clientWithoutCookiesMayRepeatSeveralHeaders() {
        List<String> headers = writers(10, 3).stream()
                .map(instance -> post(instance).getFirst(Positions.HEADER))
                .toList();

        assertThat(get("%1$s: %2$s, %3$s|%1$s: %4$s"
                        .formatted(Positions.HEADER, headers.get(0), headers.get(1), headers.get(2))))
                .isNotDone();

        assertThat(reader.global.waiting()).isEqualTo(3);
    }

    /** Tomcat and Netty refuse a request with more than 8 KiB of headers, and nginx a response with more than 4 KiB. */
    @Test
    void cookiesStaySmallAmongManyWriters() {
        String others = null;
        for (int i = 200; i < 230; i++) {
            writer.global.observer.written(actor(i), 1);
            others = post(writer).getFirst(Positions.HEADER);
        }
        List<FakeProcess> instances = new ArrayList<>();
        for (int number = 10; number < 50; number++) {
            FakeProcess instance = new FakeProcess(number, false, nanos);
            instance.positions.returned(others);
            instance.global.observer.written(actor(number), 1);
            instances.add(instance);
        }

        for (FakeProcess instance : instances) {
            HttpHeaders response = post(instance);
            assertThat(response.toString()).hasSizeLessThan(3000);
            jar.putAll(cookies(response));
        }
        assertThat(jar).hasSizeLessThanOrEqualTo(9);
        assertThat(jar.toString()).hasSizeLessThan(4096);

        jar.clear();
        postAtOnce(instances);
        assertThat(jar).hasSizeLessThanOrEqualTo(9);
    }

    @Test
    void batchToManyInstancesThatKnowOfNoOtherWritesFitsIntoARequest() {
        List<FakeProcess> instances = writers(10, 70);
        var members = IntStream.range(10, 80)
                .mapToObj(number -> member(number, State.ALIVE))
                .toList();
        instances.forEach(instance -> instance.global.sees(members));

        postAtOnce(instances);

        assertThat(jar.toString()).hasSizeLessThan(4096);
    }

    @Test
    void furtherWritersReplaceCookiesAndLoseNoWrite() {
        for (int number = 10; number < 22; number++) {
            FakeProcess instance = new FakeProcess(number, false, nanos);
            instance.global.observer.written(actor(number), 1);
            jar.putAll(cookies(post(instance)));
        }

        assertThat(get("")).isNotDone();

        assertThat(jar).hasSize(1 + PositionCookies.MAX_WRITERS);
        assertThat(reader.global.waiting()).isEqualTo(12);
    }

    @Test
    void invalidCookiesAreIgnored() {
        writer.global.writes(1);
        for (int i = 0; i < 100; i++) {
            jar.put(Positions.COOKIE + "_" + (i % 2 == 0 ? "x" : "") + i, "invalid");
        }

        assertThat(get("")).isCompleted();
        jar.putAll(cookies(post(writer)));
        assertThat(get("")).isNotDone();
    }

    /** Release ea968285 sets and reads only the cookie without a suffix. */
    @Test
    void commonCookieAloneHasAllWritesBeforeIt() {
        postAtOnce(writers(10, 2));
        writer.global.writes(1);
        writer.global.applies(actor(10), 1);
        writer.global.applies(actor(11), 1);
        jar.putAll(cookies(post(writer)));
        jar.keySet().retainAll(List.of(Positions.COOKIE));

        assertThat(get("")).isNotDone();

        assertThat(reader.global.waiting()).isEqualTo(3);
    }

    @Test
    void applicationWithoutRecentWritesSetsNoCookie() {
        writer.global.writes(1);
        jar.putAll(cookies(post(writer)));
        reader.global.applies(actor(2), 1);
        assertThat(post(reader).headerNames()).isEmpty();

        nanos.addAndGet(Position.LIFETIME.toNanos());
        assertThat(stack.send(writer, new Call("POST").with(OTHER_ORIGIN))
                        .join()
                        .headerNames())
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"2, 0", "-2, 0", "0, 2", "0, -2"})
    void wallClocksDoNotMatter(int hoursOfWriter, int hoursOfReader) {
        writer.skew = Duration.ofHours(hoursOfWriter);
        reader.skew = Duration.ofHours(hoursOfReader);
        writer.global.writes(1);
        jar.putAll(cookies(post(writer)));

        assertThat(get("")).isNotDone();
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            GET;     302; Cache-Control: public;                                  false
            HEAD;    307; Cache-Control: max-age=60;                              false
            GET;     303; Cache-Control: max-age=0|Cache-Control: S-MaxAge="60";  false
            GET;     302; Expires: Fri, 01 Jan 2100 00:00:00 GMT;                 false
            GET;     302; Cache-Control: no-cache|CDN-Cache-Control: max-age=60;  false
            GET;     200; Cache-Control: public, max-age=60|Set-Cookie: theme=1;  false
            OPTIONS; 200; Access-Control-Max-Age: 1800;                           false
            GET;     302; Cache-Control: private, max-age=60;                     true
            GET;     302; Cache-Control: no-cache, no-store, max-age=0|Expires: 0; true
            GET;     302; Cache-Control: max-age=0;                               true
            GET;     302; Expires: Thu, 01 Jan 1970 00:00:00 GMT;                 true
            POST;    200; Cache-Control: public, max-age=60;                      true
            """)
    void responseForSharedCachesGetsNoPosition(String method, int status, String headers, boolean getsPosition) {
        writer.global.writes(1);

        HttpHeaders response =
                stack.send(writer, new Call(method).answered(status, headers)).join();

        assertThat(response.containsHeader(Positions.HEADER)).isEqualTo(getsPosition);
        assertThat(cookies(response).keySet().stream().anyMatch(name -> name.startsWith(Positions.COOKIE)))
                .isEqualTo(getsPosition);
    }

    @Test
    void pageOfAnotherOriginMayReadTheHeader() {
        writer.global.writes(1);
        Call call = new Call("POST").with(OTHER_ORIGIN).answered(200, "Access-Control-Expose-Headers: ETag");

        assertThat(stack.send(writer, call).join().getAccessControlExposeHeaders())
                .containsExactly("ETag", Positions.HEADER);
        assertThat(post(writer).getAccessControlExposeHeaders()).isEmpty();
    }

    @Test
    void gatewayExposesTheHeaderOfARouteAndPutsItsCookiesLast() {
        writer.global.writes(1);
        HttpHeaders routed = post(writer);
        StringBuilder copied = new StringBuilder();
        routed.forEach((name, values) -> values.forEach(value -> copied.append(name + ": " + value + "|")));
        Call call = new Call("POST").with(OTHER_ORIGIN).answered(200, copied + "Set-Cookie: SESSION=1");

        HttpHeaders response =
                stack.send(new FakeProcess(1, false, nanos), call).join();

        assertThat(response.getAccessControlExposeHeaders()).containsExactly(Positions.HEADER);
        assertThat(cookies(response).keySet()).startsWith("SESSION");
        assertThat(cookies(response)).containsAllEntriesOf(cookies(routed));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                OTHER_ORIGIN,
                "Origin: http://shop.test:5173",
                "Origin: http://shop.test",
                "Origin: null",
                "Origin: https://shop.test:8080|Sec-Fetch-Site: cross-site",
                OTHER_ORIGIN + "|Corrosion-Position: invalid"
            })
    void requestOfAnotherOriginWaitsForWhatItsNodeHasReceived(String headers) {
        assertThat(get(headers)).isCompleted();
        reader.global.receives(actor(2), 7);

        CompletableFuture<HttpHeaders> request = get(headers);

        assertThat(request).isNotDone();
        reader.global.applies(actor(2), 7);
        request.join();
        assertThat(reader.positions.counts().count(true)).isOne();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "Origin: http://shop.test:8080",
                "Origin: https://public.test|Sec-Fetch-Site: same-origin",
                "Origin: https://public.test|X-Forwarded-Host: public.test, proxy",
                "Origin: http://public.test:81|Forwarded: for=10.0.0.1;host=\"public.test:81\""
            })
    void requestOfTheSameOriginDoesNotWait(String headers) {
        reader.global.receives(actor(2), 7);

        assertThat(stack.send(reader, new Call("POST").with(headers))).isCompleted();
    }

    @Test
    void preflightAndRequestWithAPositionDoNotWaitForOtherWrites() {
        reader.global.receives(actor(1), 7);
        assertThat(stack.send(reader, new Call("OPTIONS").with(OTHER_ORIGIN))).isCompleted();

        writer.global.writes(1);
        jar.putAll(cookies(post(writer)));
        reader.global.applies(actor(2), 1);
        assertThat(get(OTHER_ORIGIN)).isCompleted();
    }

    @Test
    void waitForReceivedWritesHasTheUsualLimits() {
        reader.global.receives(actor(2), 7);
        CompletableFuture<HttpHeaders> first = get(OTHER_ORIGIN);
        assertThat(first).isNotDone();
        reader.global.timesOut();
        first.join();
        assertThat(get(OTHER_ORIGIN)).as("after a failed wait").isCompleted();

        reader.global.receives(actor(4), 1);
        reader.global.sees(List.of(member(1, State.ALIVE), member(4, State.DOWN)));
        assertThat(get(OTHER_ORIGIN)).as("for a node that is down").isCompleted();

        Map<ActorId, Long> many = new HashMap<>();
        for (int i = 200; i < 300; i++) {
            many.put(actor(i), 1L);
        }
        reader.global.unapplied = CompletableFuture.completedFuture(many);
        assertThat(get(OTHER_ORIGIN)).isNotDone();
        assertThat(reader.global.waiting()).isEqualTo(Position.MAX_WRITES);
    }

    @Test
    void agentThatCannotTellHoldsNoRequest() {
        reader.global.unapplied =
                CompletableFuture.failedFuture(new CorrosionException("does not support the operation"));
        assertThat(get(OTHER_ORIGIN)).isCompleted();

        reader.global.unapplied = new CompletableFuture<>();
        assertThat(get(OTHER_ORIGIN)).isNotDone();
        nanos.addAndGet(Duration.ofHours(2).toNanos());
        assertThat(get(OTHER_ORIGIN)).as("after an unanswered question").isCompleted();
    }

    @Test
    void firstSqlWaitsInPlaceOfARequestOfAnotherOrigin() {
        reader.named.receives(writer.named.id, 1);
        assertThat(get(OTHER_ORIGIN)).isCompleted();

        CompletableFuture<?> sql = reader.named.observer.beforeSql();

        assertThat(sql).isNotDone();
        reader.named.applies(writer.named.id, 1);
        assertThat(sql).isCompleted();
    }
}
