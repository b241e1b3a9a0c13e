package dev.corrosion.discovery.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.http.HttpMethod.DELETE;
import static org.springframework.http.HttpMethod.GET;
import static org.springframework.http.HttpMethod.POST;
import static org.springframework.http.HttpMethod.PUT;

import dev.corrosion.build.Tier;
import dev.corrosion.discovery.ServiceRows;
import dev.corrosion.discovery.loadbalancer.RecordingInstance.Received;
import dev.corrosion.discovery.loadbalancer.Script.Client;
import dev.corrosion.discovery.loadbalancer.Script.Fault;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslManagerBundle;
import org.springframework.boot.ssl.jks.JksSslStoreBundle;
import org.springframework.boot.ssl.jks.JksSslStoreDetails;
import org.springframework.http.HttpHeaders;

/**
 * Runs the same calls and faults through Spring Cloud's round robin and through the adaptive load balancer, and compares
 * what the instances have received. {@code -Dstock.seed=2} gives other scripts, and {@code -Dstock.only=FEIGN} selects some.
 */
@Tag("medium")
@Tag("nightly")
@NullUnmarked
class StockOracleTests {

    /** Scripts wait most of the time, so several run at once. */
    private static final int THREADS = 8;

    private static final Set<String> HEADERS_OF_ONE_CALL = Set.of(
            RecordingInstance.CALL, ScriptedClients.AUDIT, "cookie", "x-sc-lb-hint", "sec-websocket-key", "origin");

    private static SslBundle tls;
    private static Socket dead;
    private static ScriptedClients stock;
    private static ScriptedClients adaptive;
    private static ExecutorService threads;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException, InterruptedException, SQLException {
        String store = directory.resolve("instance.p12").toString();
        String keytool =
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
        String options = "-genkeypair -keyalg EC -dname CN=instance -ext san=ip:127.0.0.1 -storepass secret -keystore";
        List<String> command = new ArrayList<>(List.of(options.split(" ", -1)));
        command.add(0, keytool);
        command.add(store);
        assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
        JksSslStoreDetails file =
                JksSslStoreDetails.forLocation("file:" + store).withPassword("secret");
        SslBundle read = SslBundle.of(new JksSslStoreBundle(file, file));
        // Clients ask for the managers for each connection, and the bundle would decrypt the key each time.
        SslManagerBundle managers = SslManagerBundle.of(
                read.getManagers().getKeyManagerFactory(), read.getManagers().getTrustManagerFactory());
        tls = SslBundle.of(read.getStores(), null, null, null, managers);
        dead = Backend.refusing();
        stock = new ScriptedClients(false, tls, dead.getLocalPort());
        adaptive = new ScriptedClients(true, tls, dead.getLocalPort());
        threads = Executors.newFixedThreadPool(THREADS);
    }

    @AfterAll
    static void stop() throws IOException, SQLException {
        threads.shutdownNow();
        stock.close();
        adaptive.close();
        dead.close();
    }

    /** Scripts in which an earlier load balancer was worse than round robin. */
    private static List<Script> known() {
        return List.of(
                Script.of(Client.REST_JDK, Fault.REDIRECT_TO_DEAD_HOST, POST, true, 4),
                Script.of(Client.REST_APACHE, Fault.REDIRECT_TO_DEAD_HOST, POST, true, 4),
                Script.of(Client.REST_JETTY, Fault.REDIRECT_TO_DEAD_HOST, POST, true, 4),
                Script.of(Client.REST_REACTOR, Fault.REDIRECT_TO_DEAD_HOST, POST, true, 4),
                Script.of(Client.WEB_REACTOR, Fault.REDIRECT_TO_DEAD_HOST, POST, false, 4),
                Script.of(Client.REST_JDK, Fault.DEAD_HOST_OF_INTERCEPTOR, POST, true, 4),
                Script.of(Client.WEB_REACTOR, Fault.DEAD_HOST_OF_INTERCEPTOR, POST, false, 4),
                Script.of(Client.REST_JDK, Fault.DIES_FROM_REQUEST, GET, false, 4),
                Script.of(Client.REST_JDK, Fault.DIES_FROM_REQUEST, GET, false, 2),
                Script.of(Client.REST_APACHE, Fault.DIES_FROM_REQUEST, GET, false, 4),
                Script.of(Client.REST_APACHE, Fault.DIES_FROM_REQUEST, PUT, true, 4),
                Script.of(Client.REST_APACHE, Fault.DIES_FROM_REQUEST, DELETE, false, 4),
                Script.of(Client.REST_JDK, Fault.REFUSED, GET, false, 3),
                Script.of(Client.GATEWAY, Fault.NO_ANSWER, GET, false, 3),
                Script.of(Client.REST_JDK, Fault.LATE_RESET, GET, false, 3),
                Script.of(Client.GATEWAY_MVC, Fault.RESET_AFTER_REQUEST, POST, false, 3)
                        .withCircuitBreaker(),
                Script.of(Client.REST_JDK, Fault.FAST_AND_WRONG, GET, false, 2),
                Script.of(Client.WEB_REACTOR, Fault.FAST_AND_WRONG, GET, false, 3),
                Script.of(Client.WEB_REACTOR, Fault.CANARY, GET, false, 4),
                Script.of(Client.GATEWAY_WEBSOCKET, Fault.REFUSED, GET, false, 2));
    }

    /** CI takes each fault with a quarter of the clients, and the night takes each pair four times. */
    private static List<Script> scripts() {
        SplittableRandom random = new SplittableRandom(Long.getLong("stock.seed", 1));
        List<Script> all = new ArrayList<>(known());
        List<Client> clients = List.of(Client.values());
        int step = Tier.choose(4, 1);
        for (int round = 0; round < Tier.choose(1, 4); round++) {
            for (Fault fault : Fault.values()) {
                for (int i = random.nextInt(step); i < clients.size(); i += step) {
                    all.add(Script.random(clients.get(i), fault, random));
                }
            }
        }
        all.removeIf(script -> !script.toString().contains(System.getProperty("stock.only", "")));
        return all;
    }

    @TestFactory
    List<DynamicTest> isNoWorseThanRoundRobin() {
        List<DynamicTest> tests = new ArrayList<>();
        for (Script script : scripts()) {
            String service = (script.sessions() ? ScriptedClients.SESSIONS : "orders") + tests.size() + "x";
            Future<Result> before = threads.submit(() -> run(script, service, stock));
            Future<Result> after = threads.submit(() -> run(script, service, adaptive));
            tests.add(DynamicTest.dynamicTest(script.toString(), () -> compare(script, before.get(), after.get())));
        }
        return tests;
    }

    /**
     * @param received by instance, of which the first is the faulty one
     * @param view empty for round robin
     */
    private record Result(List<List<Received>> received, int failed, List<InstanceView> view) {

        Stream<Received> all() {
            return received.stream().flatMap(List::stream);
        }

        long mostExecutions() {
            return all().collect(Collectors.groupingBy(Received::call, Collectors.counting())).values().stream()
                    .reduce(1L, Math::max);
        }

        long instancesReachedBy(int call) {
            return received.stream()
                    .filter(requests -> requests.stream().anyMatch(request -> request.call() == call))
                    .count();
        }

        /** Leaves out the calls whose cookie decides where they go. */
        List<Integer> callsOfFaulty() {
            return received.get(0).stream()
                    .filter(request -> !request.headers().containsKey("cookie"))
                    .map(Received::call)
                    .distinct()
                    .toList();
        }

        Set<String> forms() {
            return all().map(request -> {
                        Map<String, String> headers = new TreeMap<>(request.headers());
                        headers.keySet().removeAll(HEADERS_OF_ONE_CALL);
                        String whole = request.line() + " " + headers + " " + request.body();
                        return whole.replaceAll("(?<=127\\.0\\.0\\.1:|port=)\\d+", "");
                    })
                    .collect(Collectors.toSet());
        }
    }

    private static Result run(Script script, String service, ScriptedClients clients) throws IOException {
        Thread.currentThread().setName(script.toString()); // for thread dumps
        List<RecordingInstance> instances = new ArrayList<>();
        try {
            for (int i = 0; i < script.instances(); i++) {
                instances.add(new RecordingInstance(script, i == 0, tls.createSslContext(), dead.getLocalPort()));
            }
            Caller caller = clients.caller(script.client());
            ScriptedClients.Exchange exchange;
            synchronized (caller) {
                register(script, service, caller, instances);
                exchange = clients.exchange(script, service);
            }
            int failed = 0;
            for (int call = 0; call < script.calls(); call++) {
                try {
                    failed += exchange.call(headers(script, service, call)) ? 0 : 1;
                } catch (IOException | RuntimeException e) {
                    failed++;
                }
            }
            return new Result(
                    instances.stream().map(one -> List.copyOf(one.received)).toList(),
                    failed,
                    clients == adaptive ? caller.view(service) : List.of());
        } finally {
            for (RecordingInstance instance : instances) {
                instance.close();
            }
        }
    }

    private static void register(Script script, String service, Caller caller, List<RecordingInstance> instances) {
        caller.register(service, instances.stream().mapToInt(one -> one.port).toArray());
        for (int i = 0; i < instances.size(); i++) {
            int weight = script.fault() != Fault.CANARY ? 1 : i == 0 ? instances.size() - 1 : 19;
            String hint = i < 2 ? "blue" : "green";
            caller.cluster.write(ServiceRows.set(
                    service + i,
                    "weight = " + weight + ", secure = " + script.secure() + ", metadata = '{\"hint\":\"" + hint
                            + "\"}'"));
        }
    }

    private static HttpHeaders headers(Script script, String service, int call) {
        HttpHeaders headers = new HttpHeaders();
        headers.set(RecordingInstance.CALL, String.valueOf(call));
        if (script.fault() == Fault.RESET_IN_ANSWER && script.client() == Client.GATEWAY) {
            // The reactive gateway can pass on an incomplete answer and keep the connection, so a call would wait for
            // its timeout.
            headers.setConnection("close");
        }
        if (script.fault() == Fault.DEAD_HOST_OF_INTERCEPTOR && script.isMarked(call)) {
            headers.set(ScriptedClients.AUDIT, "true");
        }
        if (script.fault() == Fault.CANARY ? call % 4 > 0 : script.sessions() && call % 4 == 1) {
            headers.set(HttpHeaders.COOKIE, "sc-lb-instance-id=" + service + (1 + call / 4 % (script.instances() - 1)));
        } else if (script.sessions() && call % 4 == 2) {
            headers.set("X-SC-LB-Hint", "blue");
        }
        return headers;
    }

    private static void compare(Script script, Result stock, Result ours) {
        SoftAssertions rules = new SoftAssertions();
        if (script.fault() == Fault.NONE && !script.toString().matches(".*(URL_CONNECTION|FEIGN).*PATCH.*")) {
            rules.assertThat(stock.failed).as("failed calls without a fault").isZero();
        }
        if (script.hasEffects()) {
            // With these faults, timing decides whether a client repeats a request by itself, at the same instance.
            boolean race = script.fault() == Fault.LATE_RESET || script.fault() == Fault.RESET_AFTER_ANSWER;
            rules.assertThat(ours.mostExecutions())
                    .as("executions of a call")
                    .isLessThanOrEqualTo(Math.max(stock.mostExecutions(), race ? 2 : 1));
        }
        rules.assertThat(IntStream.range(0, script.calls())
                        .mapToLong(ours::instancesReachedBy)
                        .max()
                        .orElse(0))
                .as("instances that a call has reached")
                .isLessThanOrEqualTo(script.hasEffects() ? 1 : 2);
        rules.assertThat(ours.forms()).as("requests").isSubsetOf(stock.forms());
        if (script.fault().letsCallsWait()) { // each attempt has the whole timeout of the client
            rules.assertThat(ours.callsOfFaulty())
                    .as("calls that had no second attempt after their wait")
                    .allMatch(call -> ours.instancesReachedBy(call) == 1);
        } else { // with a short timeout, a busy machine lets any call fail
            rules.assertThat(ours.failed).as("failed calls").isLessThanOrEqualTo(withNoise(stock.failed));
        }
        if (script.fault() == Fault.NO_SYN_ACK) {
            rules.assertThat(ours.view.stream().mapToLong(InstanceView::calls).sum())
                    .as("attempts")
                    .isLessThanOrEqualTo(script.calls());
        }
        if (script.fault().isOfOneInstance()) {
            int equalShare = script.fault() == Fault.CANARY ? 0 : script.calls() / script.instances();
            rules.assertThat(ours.callsOfFaulty().size())
                    .as("calls of the faulty instance")
                    .isLessThanOrEqualTo(
                            withNoise(Math.max(stock.callsOfFaulty().size(), equalShare)));
        }
        if (script.fault() == Fault.REFUSED && stock.failed < script.calls()) {
            rules.assertThat(ours.failed).as("refused calls").isLessThanOrEqualTo(3);
        } else if (script.fault() == Fault.REDIRECT_TO_DEAD_HOST || script.fault() == Fault.DEAD_HOST_OF_INTERCEPTOR) {
            rules.assertThat(ours.view).as("healthy instances").noneMatch(view -> view.reason()
                    .contains("refuse"));
        }
        assertThat(rules.assertionErrorsCollected())
                .as(script.toString())
                .extracting(Throwable::getMessage)
                .isEmpty();
    }

    private static int withNoise(int calls) {
        return calls + 3 + (int) Math.sqrt(calls);
    }
}
