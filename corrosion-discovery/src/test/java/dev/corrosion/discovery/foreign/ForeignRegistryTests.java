package dev.corrosion.discovery.foreign;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.tuple;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.discovery.FakeCluster;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import reactor.test.scheduler.VirtualTimeScheduler;

@NullUnmarked
class ForeignRegistryTests {

    private static final Instant START = Instant.parse("2026-03-01T12:00:00Z");
    private static final Duration TTL = Duration.ofSeconds(10);
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final Clock clock = new VirtualClock();
    private CheckStatus checkResult = CheckStatus.PASSING;
    private FakeCluster cluster;
    private Corrosion node;
    private ForeignRegistry registry;

    @BeforeEach
    void start() throws Exception {
        cluster = new FakeCluster();
        node = cluster.join(1, START);
        registry = registry(node);
    }

    @AfterEach
    void stop() throws Exception {
        registry.stop();
        time.dispose();
        cluster.close();
    }

    @Test
    void ttlCheckIsCriticalWithoutReportInTime() {
        register(service("web", ttl("web:ttl", null)));
        assertThat(status("web:ttl")).isEqualTo("CRITICAL");
        assertThat(registry.local().report("web:ttl", CheckStatus.PASSING, "fine"))
                .isTrue();
        assertThat(status("web:ttl")).isEqualTo("PASSING");
        time.advanceTimeBy(TTL.minusMillis(1));
        assertThat(registry.local().report("web:ttl", CheckStatus.PASSING, "fine"))
                .isTrue();
        time.advanceTimeBy(TTL.minusMillis(1));
        assertThat(status("web:ttl")).isEqualTo("PASSING");
        time.advanceTimeBy(Duration.ofMillis(1));
        assertThat(status("web:ttl")).isEqualTo("CRITICAL");
        assertThat(registry.local().report("unknown", CheckStatus.PASSING, "")).isFalse();
    }

    @Test
    void doesNotWriteUnchangedResults() {
        register(service("web", ttl("web:ttl", null), http("web:http", null)));
        registry.local().report("web:ttl", CheckStatus.PASSING, "fine");
        time.advanceTimeBy(Duration.ofSeconds(2));
        long before = version();
        for (int i = 0; i < 100; i++) {
            registry.local().report("web:ttl", CheckStatus.PASSING, "fine " + i);
            time.advanceTimeBy(Duration.ofSeconds(1));
        }
        assertThat(version()).isEqualTo(before);
    }

    @Test
    void writesWhyChecksFailThatHaveNeverPassed() {
        checkResult = CheckStatus.CRITICAL;
        register(service("web", http("a", null), tcp("b"), ttl("c", null), ttl("d", null)));
        registry.local().report("c", CheckStatus.CRITICAL, "disk full");
        assertThat(column("SELECT output FROM checks WHERE check_id = 'c'")).containsExactly("disk full");
        time.advanceTimeBy(TTL);
        assertThat(column("SELECT output FROM checks WHERE check_id <> 'c' ORDER BY check_id"))
                .containsExactly("answered CRITICAL", "answered CRITICAL", "No report within the TTL");
    }

    @Test
    void writesChangingReasonOnceInAMinuteAndKeepsItOverRestart() {
        register(service("web", ttl("c", null)));
        long before = version();
        for (int second = 0; second < 300; second++) {
            registry.local().report("c", CheckStatus.CRITICAL, "attempt " + Math.min(second, 100));
            time.advanceTimeBy(Duration.ofSeconds(1));
        }
        assertThat(version() - before).isEqualTo(3);
        registry.stop();
        node = cluster.join(1, clock.instant());
        registry = registry(node);
        assertThat(column("SELECT output FROM checks")).containsExactly("attempt 100");
    }

    @Test
    void httpCheckFollowsResults() {
        register(service("web", http("web:http", null)));
        time.advanceTimeBy(Duration.ofSeconds(1));
        assertThat(status("web:http")).isEqualTo("PASSING");
        checkResult = CheckStatus.CRITICAL;
        time.advanceTimeBy(Duration.ofSeconds(1));
        assertThat(status("web:http")).isEqualTo("CRITICAL");
        assertThat(column("SELECT output FROM checks")).containsExactly("answered CRITICAL");
        assertThatIllegalStateException()
                .isThrownBy(() -> registry.local().report("web:http", CheckStatus.PASSING, ""))
                .withMessageContaining("only TTL checks accept reports");
    }

    @Test
    void deregistersServicesThatStayCritical() {
        register(service("a", ttl("a:ttl", PATIENCE)));
        register(service("b", http("b:http", PATIENCE)));
        registry.local().report("a:ttl", CheckStatus.PASSING, "");
        checkResult = CheckStatus.CRITICAL;
        time.advanceTimeBy(PATIENCE.minusSeconds(5));
        assertThat(instances()).containsExactly("a@00000000", "b@00000000");
        time.advanceTimeBy(Duration.ofSeconds(7));
        assertThat(instances()).containsExactly("a@00000000");
        time.advanceTimeBy(TTL);
        assertThat(instances()).isEmpty();
        assertThat(cluster.query(Statement.of("SELECT * FROM checks"))).isEmpty();
        assertThat(services()).isEmpty();
    }

    @Test
    void restoresServicesAndChecksAfterRestart() {
        ForeignService service = service("web", ttl("web:ttl", PATIENCE), http("web:http", null), tcp("web:tcp"));
        register(service);
        register(service("out", ttl("out:ttl", null)));
        registry.local().maintenance("out", true, "");
        registry.local().report("web:ttl", CheckStatus.PASSING, "");
        registry.stop();
        node = cluster.join(1, START.plusSeconds(60));
        registry = registry(node);
        assertThat(services())
                .extracting(ForeignService::id, ForeignService::maintenance)
                .containsExactly(tuple("out", true), tuple("web", false));
        ForeignService again = services().get(1);
        assertThat(again.address()).isEqualTo(service.address());
        assertThat(again.checks())
                .extracting(ServiceCheck::kind)
                .containsExactlyInAnyOrderElementsOf(
                        service.checks().stream().map(ServiceCheck::kind).toList());
        assertThat(cluster.query(Statement.of("SELECT DISTINCT node_started FROM services")))
                .singleElement()
                .satisfies(row ->
                        assertThat(row.get(0)).isEqualTo(START.plusSeconds(60).toEpochMilli()));
        assertThat(status("web:ttl")).isEqualTo("PASSING");
        time.advanceTimeBy(TTL);
        assertThat(status("web:ttl")).isEqualTo("CRITICAL");
    }

    @Test
    void checksDoNotEndMaintenance() {
        register(service("web", ttl("web:ttl", null)));
        registry.local().report("web:ttl", CheckStatus.PASSING, "");
        assertThat(registry.local().maintenance("web", true, "")).isTrue();
        registry.local().report("web:ttl", CheckStatus.WARNING, "");
        assertThat(column("SELECT status FROM services")).containsExactly("OUT_OF_SERVICE");
        assertThat(status("web:ttl")).isEqualTo("WARNING");
        registry.local().maintenance("web", false, "");
        assertThat(column("SELECT status FROM services")).containsExactly("UP");
        assertThat(status("web:ttl")).isEqualTo("WARNING");
        assertThat(registry.local().maintenance("other", true, "")).isFalse();
    }

    @Test
    void registeringAgainReplacesInstanceAndChecks() {
        register(service("web", ttl("old", null)));
        register(service("web", ttl("new", null)));
        assertThat(column("SELECT check_id FROM checks")).containsExactly("new");
        assertThat(registry.local().report("old", CheckStatus.PASSING, "")).isFalse();
        assertThatIllegalStateException()
                .isThrownBy(() -> register(service("other", ttl("new", null))))
                .withMessageContaining("already in use by service 'web'");
        assertThat(registry.local().deregister("web")).isTrue();
        assertThat(registry.local().deregister("web")).isFalse();
        assertThat(instances()).isEmpty();
    }

    @Test
    void registeringUnchangedInstanceKeepsItsState() {
        register(service("web", ttl("web:ttl", null), http("web:http", null)));
        registry.local().report("web:ttl", CheckStatus.PASSING, "fine");
        registry.local().maintenance("web", true, "");
        time.advanceTimeBy(Duration.ofSeconds(1));
        long before = version();
        registry.local().register(LocalService.of(service("web", ttl("web:ttl", null), http("web:http", null))), false);
        assertThat(version()).isEqualTo(before);
        time.advanceTimeBy(TTL.minusMillis(1));
        assertThat(status("web:ttl")).isEqualTo("PASSING");
        registry.local().register(LocalService.of(service("web", ttl("web:ttl", PATIENCE))), false);
        assertThat(status("web:ttl")).isEqualTo("PASSING");
        assertThat(column("SELECT status FROM services")).containsExactly("OUT_OF_SERVICE");
        // Another node has deleted the row, because this node was absent for long.
        node.write(Statement.of("DELETE FROM services"));
        registry.local().register(LocalService.of(service("web", ttl("web:ttl", PATIENCE))), false);
        assertThat(instances()).containsExactly("web@00000000");
    }

    @Test
    void restoresRowsDeletedByOtherNodes() {
        register(service("web", ttl("web:ttl", null)));
        registry.local().report("web:ttl", CheckStatus.PASSING, "");
        node.write(Statement.of("DELETE FROM services"), Statement.of("DELETE FROM checks"));
        registry.local().report("web:ttl", CheckStatus.PASSING, "");
        time.advanceTimeBy(TTL.minusMillis(1));
        registry.local().report("web:ttl", CheckStatus.PASSING, "");
        time.advanceTimeBy(Duration.ofMillis(1));
        assertThat(instances()).containsExactly("web@00000000");
        assertThat(status("web:ttl")).isEqualTo("PASSING");
        registry.local().deregister("web");
        time.advanceTimeBy(TTL.multipliedBy(2));
        assertThat(instances()).isEmpty();
    }

    @Test
    void addsAndRemovesChecks() {
        register(service("web", ttl("web:ttl", null)));
        registry.local().report("web:ttl", CheckStatus.PASSING, "");
        assertThat(registry.local().addCheck("web", http("web:http", null))).isTrue();
        assertThat(registry.local().addCheck("other", http("other:http", null))).isFalse();
        assertThat(column("SELECT check_id || ' ' || status FROM checks ORDER BY check_id"))
                .containsExactly("web:http CRITICAL", "web:ttl PASSING");
        assertThat(registry.local().removeCheck("web:ttl")).isTrue();
        assertThat(registry.local().removeCheck("web:ttl")).isFalse();
        assertThat(column("SELECT check_id FROM checks")).containsExactly("web:http");
    }

    @Test
    void appliesThresholdsToHttpChecks() {
        ServiceCheck definition = http("web:http", null);
        register(service(
                "web",
                new ServiceCheck(
                        "web:http", "", "", definition.kind(), CheckStatus.PASSING, new Thresholds(2, 3, 3), null)));
        checkResult = CheckStatus.CRITICAL;
        time.advanceTimeBy(Duration.ofMillis(1900));
        assertThat(status("web:http")).isEqualTo("PASSING");
        time.advanceTimeBy(Duration.ofSeconds(1));
        assertThat(status("web:http")).isEqualTo("CRITICAL");
        checkResult = CheckStatus.PASSING;
        time.advanceTimeBy(Duration.ofSeconds(1));
        assertThat(status("web:http")).isEqualTo("CRITICAL");
        time.advanceTimeBy(Duration.ofSeconds(1));
        assertThat(status("web:http")).isEqualTo("PASSING");
    }

    @Test
    void instanceWithoutAddressFollowsNode(@TempDir Path directory) throws Exception {
        Path database = Files.createFile(directory.resolve("data.db"));
        restartWith(database);
        register(service("fixed"));
        registry.local().register(new LocalService(service("web"), true, "", ""), false);
        cluster.changeHost(node, "127.0.0.2");
        time.advanceTimeBy(TTL);
        assertThat(column("SELECT host FROM services ORDER BY instance_id")).containsExactly("10.0.0.1", "127.0.0.2");
        registry.stop();
        cluster.changeHost(node, "127.0.0.3");
        restartWith(database);
        assertThat(column("SELECT host FROM services ORDER BY instance_id")).containsExactly("10.0.0.1", "127.0.0.3");
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void warnsOnceAboutInstancesOfAbsentNodeAndRemovesThoseOfFormerIdentity(CapturedOutput output) {
        node.write(Statement.of("INSERT INTO services (instance_id, node_id, source, host) VALUES"
                + " ('db@lost', 'lost', 'api', '127.0.0.5'), ('db@former', 'former', 'api', '127.0.0.6')"));
        OrphanedRows orphans = new OrphanedRows(node, new ForeignServiceTable(node, "api", clock), "former");
        orphans.run();
        assertThat(instances()).hasSize(2);
        orphans.run();
        orphans.run();
        assertThat(instances()).containsExactly("db@lost");
        assertThat(output).containsOnlyOnce("db@lost at 127.0.0.5").contains("register them again");
    }

    @Test
    void mirrorRestoresDeletedRows() {
        ForeignMirror mirror = new ForeignMirror(node, "consul", clock);
        mirror.show(List.of(service("web")));
        node.write(Statement.of("DELETE FROM services"));
        mirror.show(List.of(service("web")));
        assertThat(instances()).containsExactly("web@00000000");
    }

    @Test
    void ttlThatHasRunOutWhileNodeWasDownIsCriticalAsInConsul(@TempDir Path directory) throws Exception {
        Path database = Files.createFile(directory.resolve("data.db"));
        Path log = directory.resolve("data.db-registrations/log");
        restartWith(database);
        ServiceCheck hourly = new ServiceCheck(
                "long", "long", "", new CheckKind.Ttl(Duration.ofHours(1)), CheckStatus.PASSING, Thresholds.NONE, null);
        register(service("web", ttl("short", null), hourly, http("http", null)));
        registry.local().report("short", CheckStatus.PASSING, "");
        time.advanceTimeBy(TTL.minusSeconds(1));
        registry.local().report("short", CheckStatus.PASSING, "");
        assertThat(Files.getLastModifiedTime(log).toInstant())
                .as("shows the last report")
                .isEqualTo(clock.instant());

        time.advanceTimeBy(Duration.ofSeconds(2));
        restartAfter(TTL, log);
        assertThat(column("SELECT DISTINCT status FROM checks")).containsExactly("PASSING");

        restartAfter(TTL.plusSeconds(2), log);
        assertThat(column("SELECT check_id FROM checks WHERE status <> 'PASSING'"))
                .containsExactly("short");
        registry.local().report("short", CheckStatus.PASSING, "");
        assertThat(status("short")).isEqualTo("PASSING");
    }

    private void register(ForeignService service) {
        registry.local().register(LocalService.of(service), true);
    }

    private List<ForeignService> services() {
        return registry.local().all().stream().map(LocalService::service).toList();
    }

    private void restartAfter(Duration downtime, Path log) throws Exception {
        registry.stop();
        Files.setLastModifiedTime(log, FileTime.from(clock.instant()));
        time.advanceTimeBy(downtime);
        registry = registry(node);
    }

    private void restartWith(Path database) {
        registry.stop();
        cluster.setDatabase(database);
        registry = registry(node);
    }

    private ForeignRegistry registry(Corrosion node) {
        CheckExecutor prober = new CheckExecutor() {
            @Override
            CompletableFuture<Result> execute(CheckKind kind) {
                return CompletableFuture.completedFuture(new Result(checkResult, "answered " + checkResult));
            }
        };
        ForeignRegistry made =
                new ForeignRegistry(node, new RunningChecks(prober, time, clock, new Random(1)), time, clock);
        made.start();
        return made;
    }

    private static ForeignService service(String id, ServiceCheck... checks) {
        return new ForeignService(
                id,
                "shop",
                "default",
                new ForeignService.Address(
                        "10.0.0.1", 80, "http", "z1", 2, List.of("blue", "a,b"), Map.of("version", "1.0")),
                false,
                List.of(checks));
    }

    private static ServiceCheck ttl(String id, Duration deregisterAfter) {
        return new ServiceCheck(
                id, id, "", new CheckKind.Ttl(TTL), CheckStatus.CRITICAL, Thresholds.NONE, deregisterAfter);
    }

    private static ServiceCheck http(String id, Duration deregisterAfter) {
        Duration interval = Duration.ofSeconds(1);
        return new ServiceCheck(
                id,
                id,
                "",
                new CheckKind.Http(
                        URI.create("http://10.0.0.1/health?q=%22x%22"),
                        "GET",
                        Map.of("X-A", "\"b\""),
                        "",
                        new CheckKind.Tls("", false),
                        interval,
                        interval,
                        true),
                CheckStatus.CRITICAL,
                Thresholds.NONE,
                deregisterAfter);
    }

    private static ServiceCheck tcp(String id) {
        return new ServiceCheck(
                id,
                id,
                "",
                new CheckKind.Tcp("::1", 80, Duration.ofSeconds(2), Duration.ofSeconds(1)),
                CheckStatus.CRITICAL,
                Thresholds.NONE,
                null);
    }

    private String status(String check) {
        return cluster.query(Statement.of("SELECT status FROM checks WHERE check_id = ?", check))
                .get(0)
                .getString("status");
    }

    private List<String> instances() {
        return column("SELECT instance_id FROM services ORDER BY instance_id");
    }

    private List<String> column(String sql) {
        return cluster.query(Statement.of(sql)).stream()
                .map(row -> String.valueOf(row.get(0)))
                .toList();
    }

    private long version() {
        return (Long)
                cluster.query(Statement.of("SELECT total_changes()")).get(0).get(0);
    }

    private final class VirtualClock extends Clock {

        @Override
        public ZoneId getZone() {
            return ZoneOffset.UTC;
        }

        @Override
        public Clock withZone(ZoneId zone) {
            return this;
        }

        @Override
        public Instant instant() {
            return START.plusMillis(time.now(java.util.concurrent.TimeUnit.MILLISECONDS));
        }
    }
}
