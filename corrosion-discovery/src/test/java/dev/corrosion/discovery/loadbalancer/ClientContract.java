package dev.corrosion.discovery.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Member;
import dev.corrosion.Statement;
import dev.corrosion.build.Capability;
import dev.corrosion.build.Needs;
import dev.corrosion.discovery.FakeCluster;
import dev.corrosion.discovery.PortChecks;
import dev.corrosion.discovery.ServiceRows;
import dev.corrosion.discovery.loadbalancer.Backend.Fault;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.http.HttpMethod;

/** What holds for each kind of client, with real connections. */
@NullUnmarked
abstract class ClientContract {

    static final String FAILED = "failed";
    static final int MAX_SERVICES = 200;

    private static final AtomicInteger services = new AtomicInteger();

    final Backend bad = new Backend();
    final Backend good = new Backend();
    final Backend third = new Backend();

    /** A name that no test has used, so that the load balancer knows nothing of it. */
    final String service = "s" + services.incrementAndGet() + "x";

    Socket refusing;

    abstract Caller caller();

    /** Returns the body of a response with status 200. */
    abstract String exchange(HttpMethod method, String path, String body) throws Exception;

    boolean showsThatNothingWasSent() {
        return false;
    }

    @BeforeEach
    void reservePort() throws IOException {
        refusing = Backend.refusing();
    }

    @AfterEach
    void closeInstances() throws IOException {
        bad.close();
        good.close();
        third.close();
        refusing.close();
    }

    /** Makes calls one after the other, each with a path of its own. */
    List<String> calls(HttpMethod method, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> attempt(method, "/c" + i, method.equals(HttpMethod.POST) ? "tea" : ""))
                .toList();
    }

    private String attempt(HttpMethod method, String path, String body) {
        try {
            return exchange(method, path, body.isEmpty() ? null : body);
        } catch (Exception e) {
            return FAILED;
        }
    }

    List<String> requests() {
        return Stream.of(bad, good, third).flatMap(one -> one.requests.stream()).toList();
    }

    void registerThreeThatReset() {
        Stream.of(bad, good, third).forEach(one -> one.fault = Fault.RESETS);
        caller().register(service, bad.port(), good.port(), third.port());
    }

    void awaitEjection() {
        await().until(() -> caller().view(service).get(0).state().equals("ejected"));
    }

    @Test
    void oneRefusedPostTakesInstanceOutAndMovesOnlyOnProof() {
        caller().register(service, refusing.getLocalPort(), good.port());

        List<String> results = calls(HttpMethod.POST, 12);

        assertThat(results).filteredOn(FAILED::equals).hasSize(showsThatNothingWasSent() ? 0 : 1);
        assertThat(results).filteredOn("got tea"::equals).hasSameSizeAs(good.requests);
        assertThat(good.requests).doesNotHaveDuplicates();
        awaitEjection();
        assertThat(caller().view(service).get(0).calls()).isOne();
        assertThat(caller().view(service))
                .extracting(InstanceView::callsInFlight)
                .containsOnly(0);
    }

    @Test
    @ExtendWith(PortChecks.class)
    void callsKeptInstanceUntilItRefusesAndAgainWhenItsNodeIsBack() {
        FakeCluster cluster = caller().cluster;
        Corrosion lost = cluster.join(2, Instant.EPOCH);
        int port = bad.port();
        cluster.write(
                ServiceRows.instance(lost, service, service, port), ServiceRows.set(service, "host = '127.0.0.1'"));
        cluster.state(lost, Member.State.DOWN);
        assertThat(calls(HttpMethod.POST, 2)).containsOnly("got tea");

        bad.close();
        await().until(() -> calls(HttpMethod.GET, 1).contains(FAILED)
                && caller().view(service)
                        .get(0)
                        .reason()
                        .contains("Its node does not answer, and its port has refused"));

        try (Backend stranger = new Backend(port)) {
            assertThat(calls(HttpMethod.GET, 2)).containsOnly(FAILED);
            assertThat(stranger.requests).isEmpty();

            cluster.state(lost, Member.State.ALIVE);
            await().until(() -> calls(HttpMethod.GET, 1).contains("got "));
            cluster.write(Statement.of("DELETE FROM services WHERE instance_id = ?", service));
        }
    }

    @Test
    @Needs(Capability.IPV6)
    void treatsRefusalAtIpv6AddressAlike() throws IOException {
        try (Socket reserved = new Socket()) {
            reserved.bind(new InetSocketAddress(InetAddress.getAllByName("::1")[0], 0));
            caller().register(service, reserved.getLocalPort(), good.port());
            caller().moveFirst(service, "::1");

            assertThat(calls(HttpMethod.POST, 4)).filteredOn(FAILED::equals).hasSize(showsThatNothingWasSent() ? 0 : 1);

            awaitEjection();
        }
    }

    @Test
    void neverSendsPostTwice() {
        bad.fault = Fault.RESETS;
        caller().register(service, bad.port(), good.port());

        List<String> results = calls(HttpMethod.POST, 6);

        assertThat(results).filteredOn(FAILED::equals).isNotEmpty().hasSameSizeAs(bad.requests);
        assertThat(Stream.concat(bad.requests.stream(), good.requests.stream()))
                .hasSize(6)
                .doesNotHaveDuplicates();
    }

    /** HttpURLConnection repeats a POST without a body by itself, and then reports that its connection was refused. */
    @ParameterizedTest
    @ValueSource(strings = {"tea", ""})
    void doesNotMovePostWhoseInstanceDiesAfterReadingIt(String body) throws Exception {
        ServerSocket dying = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        FutureTask<Integer> read = new FutureTask<>(() -> {
            try (Socket connection = dying.accept();
                    dying) {
                return connection.getInputStream().read(new byte[10_000]);
            }
        });
        new Thread(read).start();
        caller().register(service, dying.getLocalPort(), good.port());

        int failed = 0;
        for (int i = 0; i < 2; i++) {
            failed += attempt(HttpMethod.POST, "/c" + i, body).equals(FAILED) ? 1 : 0;
        }

        assertThat(read.get()).isPositive();
        assertThat(failed).isOne();
        assertThat(good.requests).hasSize(1);
    }

    @Test
    void movesGetThatGotNoAnswer() {
        bad.fault = Fault.RESETS;
        caller().register(service, bad.port(), good.port(), third.port());

        assertThat(calls(HttpMethod.GET, 6)).containsOnly("got ");
        assertThat(bad.requests).isNotEmpty();
    }

    @Test
    void doesNotSendGetAgainToTheLastInstance() {
        bad.fault = Fault.RESETS;
        caller().register(service, bad.port(), good.port());

        List<String> results = calls(HttpMethod.GET, 6);

        assertThat(results).contains(FAILED);
        assertThat(good.requests).doesNotContainAnyElementsOf(bad.requests);
    }

    @Test
    void ejectsInstanceThatAnswers503AndRepeatsNoCall() {
        bad.fault = Fault.STATUS_503;
        caller().register(service, bad.port(), good.port());

        List<String> results = calls(HttpMethod.GET, 40);

        assertThat(results).filteredOn(FAILED::equals).hasSameSizeAs(bad.requests);
        assertThat(bad.requests.size() + good.requests.size()).isEqualTo(40);
        assertThat(caller().view(service).get(0).reason()).contains("calls in a row failed");
    }

    @Test
    void status404IsNoFailure() {
        bad.fault = Fault.STATUS_404;
        caller().register(service, bad.port(), good.port());

        calls(HttpMethod.GET, 24);

        assertThat(caller().view(service).get(0).state()).isEqualTo("active");
    }
}
