package dev.corrosion.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Member;
import dev.corrosion.SchemaException;
import dev.corrosion.SchemaPlan;
import dev.corrosion.Statement;
import dev.corrosion.WriteRule;
import dev.corrosion.internal.SchemaVerdict;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Dry runs against real nodes. */
@Tag("medium")
class DryRunTest {

    private static final String RELEASE = "CREATE TABLE owners (id TEXT PRIMARY KEY, telephone TEXT, age REAL);";
    private static final String ADDED = "CREATE TABLE owners (id TEXT PRIMARY KEY, telephone TEXT, city TEXT);";
    private static final String RETYPED = "CREATE TABLE owners (id TEXT PRIMARY KEY, telephone INTEGER, age REAL);";
    private static final String REQUIRED =
            "CREATE TABLE owners (id TEXT PRIMARY KEY, telephone TEXT, age REAL, city TEXT NOT NULL);";

    private final Path directory;
    private final TestCluster cluster;

    DryRunTest(@TempDir Path directory) {
        this.directory = directory;
        this.cluster = new TestCluster(directory);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private CorrosionOptions.Builder options(String node, String schema) {
        return cluster.withoutSchema(node, TestCluster.NO_SECRET)
                .application("clinic")
                .schema(schema);
    }

    private Corrosion start(CorrosionOptions.Builder options) {
        Corrosion node = cluster.start(options);
        node.write(Statement.of("REPLACE INTO owners (id, telephone) VALUES ('a', '0301234567')"));
        return node;
    }

    private static DryRun dryRun(CorrosionOptions.Builder options, Duration patience) {
        return new DryRun(new ProcessHost(), options.build(), patience);
    }

    private static SchemaVerdict verdict(CorrosionOptions.Builder options) {
        return dryRun(options, Duration.ofHours(1)).verdict(true);
    }

    @Test
    void showsTheChangesAgainstTheClusterAndLeavesNothingBehind() throws IOException {
        String secret = "a secret whose key a node would store";
        Corrosion running = start(options("running", RELEASE).secret(secret));
        Path empty = Files.createDirectory(directory.resolve("job"));

        SchemaVerdict verdict = verdict(options("job", ADDED).secret(secret));

        assertThat(verdict.refusal()).isNull();
        assertThat(verdict.isAnswered()).isTrue();
        assertThat(verdict.plan().isDestructive()).isFalse();
        assertThat(verdict.plan().toString().lines())
                .containsExactly(
                        "create the table owners",
                        "in the cluster: add the column city of the table owners as TEXT",
                        "in the cluster: remove the column age of the table owners");
        assertThat(empty).isEmptyDirectory();
        assertThat(running.status().members()).isEmpty();
        assertThat(running.status().warnings()).isEmpty();
        assertThat(running.query(Statement.of("SELECT id FROM __corrosion_declaration")))
                .hasSize(1);
        assertThat(verdict(options("job", RELEASE).secret(secret))
                        .plan()
                        .cluster()
                        .changes())
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {RETYPED, REQUIRED})
    void refusesWithTheMessageOfTheStart(String schema) {
        start(options("running", RELEASE));
        Corrosion stopped = start(options("volume", RELEASE));
        TestCluster.awaitMembers(stopped, 1);
        cluster.stop(stopped);

        for (String node : List.of("empty", "volume")) {
            SchemaException predicted = verdict(options(node, schema)).refusal();

            assertThat(catchThrowable(() -> cluster.start(options(node, schema))))
                    .isInstanceOf(SchemaException.class)
                    .hasMessage(predicted == null ? "admitted" : predicted.getMessage());
        }
    }

    @Test
    void planIsDestructiveIfThatCanBeAllowedAndThrowsOtherwise() {
        start(options("running", RELEASE));

        for (boolean allowed : List.of(false, true)) {
            SchemaPlan plan = Corrosion.plan(
                    options("job", RETYPED).allowDestructiveSchema(allowed).build());
            assertThat(plan.isDestructive()).isTrue();
            assertThat(plan.toString()).contains("telephone", "INTEGER");
        }
        assertThat(verdict(options("job", RETYPED).allowDestructiveSchema(true)).refusal())
                .isNull();
        assertThatThrownBy(() -> Corrosion.plan(options("job", REQUIRED).build()))
                .isInstanceOf(SchemaException.class)
                .hasMessageContaining("city");
        assertThat(directory.resolve("job")).doesNotExist();
    }

    @Test
    void saysThatNobodyAnswers() throws IOException {
        try (DatagramSocket silent = new DatagramSocket(0, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}))) {
            String seed = "127.0.0.1:" + silent.getLocalPort();
            DryRun dryRun = dryRun(options("job", RELEASE).bootstrap(List.of(seed)), Duration.ofMillis(200));

            assertThat(dryRun.plan().toString()).contains("create the table owners", "could not compare", seed);
            assertThat(dryRun.query("owners", Statement.of("SELECT * FROM owners")))
                    .isEmpty();
        }
    }

    @Test
    void comparesWithTheReleaseThatRunsAfterARollback() {
        Corrosion running = start(options("running", RELEASE));
        Corrosion withdrawn = start(options("withdrawn", ADDED));
        await().until(() -> running.query(Statement.of("SELECT id FROM __corrosion_declaration"))
                        .size()
                == 2);
        cluster.stop(withdrawn);

        assertThat(verdict(options("job", ADDED)).plan().toString()).contains("add the column city");
        assertThat(verdict(options("job", "CREATE TABLE pets (id TEXT PRIMARY KEY);"))
                        .plan()
                        .cluster()
                        .changes())
                .containsExactly("declare the table pets for the first time", "no longer declare the table owners");
    }

    @Test
    void tableThatNoClusterHasAdmittedMayGetAnotherKey() throws IOException {
        try (DatagramSocket silent = new DatagramSocket(0, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}))) {
            cluster.stop(cluster.start(options("node", RELEASE.replace("id TEXT", "id INTEGER"))
                    .bootstrap(List.of("127.0.0.1:" + silent.getLocalPort()))));
        }
        start(options("running", RELEASE));

        assertThat(verdict(options("node", RELEASE)).refusal()).isNull();
        start(options("node", RELEASE));
    }

    @Test
    void nodeWithoutAClusterIsRefusedWithTheMessageOfTheStart() {
        cluster.stop(start(options("alone", RELEASE)));

        SchemaVerdict verdict = verdict(options("alone", RETYPED));

        assertThat(verdict.plan().isDestructive()).isTrue();
        assertThatThrownBy(() -> cluster.start(options("alone", RETYPED)))
                .hasMessage(Objects.requireNonNull(verdict.refusal()).getMessage());
    }

    @Test
    void doesNotWaitWithoutSeedNodes() {
        SchemaVerdict verdict = verdict(options("job", RELEASE));

        assertThat(verdict.isAnswered()).isFalse();
        assertThat(verdict.plan()).hasToString("create the table owners");
    }

    @Test
    void runsBesideTheNodeThatItWouldReplace() {
        Pki pki = new Pki(directory.resolve("pki"));
        pki.authority("one");
        Corrosion seed = start(options("seed", RELEASE).certificates(Pki.files(pki.issue("one", "seed"))));
        Corrosion first = start(options("node", RELEASE).certificates(Pki.files(pki.issue("one", "node"))));
        Path bound = pki.issue("one", "bound", "--actor", first.actorId().toString());
        cluster.stop(first);
        Corrosion node = start(options("node", RELEASE).certificates(Pki.files(bound)));
        TestCluster.awaitCluster(seed, node);
        long opened = openedLinks(node);

        SchemaVerdict verdict = verdict(options("node", ADDED)
                .certificates(Pki.files(bound))
                .port(node.status().address().getPort())
                .advertisedHost(TestCluster.address(node))
                .bootstrap(List.of(TestCluster.address(seed))));

        assertThat(verdict.isAnswered()).isTrue();
        assertThat(verdict.refusal()).isNull();
        node.write(Statement.of("INSERT INTO owners (id) VALUES ('later')"));
        TestCluster.awaitSameVersions(seed, node);
        assertThat(openedLinks(node)).as("only that of the dry run").isEqualTo(opened + 1);
        assertThat(seed.status().members())
                .extracting(Member::address)
                .containsExactly(node.status().address());
    }

    private static long openedLinks(Corrosion node) {
        return ((CorrosionNode) node).parts().context().transport().links().opened();
    }

    @Test
    void nodeThatHasTheDatabaseOpenDoesNotCountAsRunning() {
        Corrosion seed = cluster.start(cluster.withoutSchema("seed", TestCluster.NO_SECRET));
        TestCluster.awaitCluster(seed, start(options("only", RELEASE)));

        SchemaVerdict verdict = verdict(options("only", REQUIRED));

        assertThat(verdict.isAnswered()).isTrue();
        assertThat(verdict.refusal()).isNull();
    }

    @Test
    void queriesATableOfAMemberThatMayWriteIt() {
        Corrosion running = start(options("running", RELEASE));
        Statement query = Statement.of("SELECT telephone FROM owners WHERE id = ?", "a");
        DryRun dryRun = dryRun(options("job", RELEASE), Duration.ofHours(1));

        assertThat(dryRun.query("owners", query).orElseThrow())
                .extracting(row -> row.getString("telephone"))
                .containsExactly("0301234567");
        assertThat(dryRun.query("missing", query)).contains(List.of());
        WriteRule rule = new WriteRule(List.of("owners"), Set.of(), Set.of("ops"));
        assertThat(dryRun(options("job", RELEASE).writeRules(List.of(rule)), Duration.ofHours(1))
                        .query("owners", query))
                .isEmpty();
        assertThat(running.status().members()).isEmpty();
    }
}
