package dev.corrosion.cli.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Statement;
import dev.corrosion.cli.TestAgent;
import dev.corrosion.cli.TestAgent.Result;
import dev.corrosion.http.HttpApiLimits;
import dev.corrosion.http.HttpApiOptions;
import dev.corrosion.internal.access.AccessToken;
import dev.corrosion.internal.access.Scope;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code config import} and {@code config export} by examples. */
@Tag("long")
class ConfigImportTests {

    private static final String ON = "spring.config.activate.on-profile: ";

    private final TestAgent agent;
    private final Path folder;

    ConfigImportTests(@TempDir Path directory) throws IOException {
        agent = new TestAgent(directory);
        folder = Files.createDirectory(directory.resolve("files"));
    }

    @AfterEach
    void close() {
        agent.close();
    }

    @Test
    void documentsOfPropertiesGoToTheirProfiles() throws IOException {
        agent.write("INSERT INTO config (key, value) VALUES ('spring.config.activate.on-profile', 'dev')");
        assertThat(agent.run("status").out())
                .contains("spring.config.activate.on-profile")
                .doesNotContain("All is well");
        succeed("import", file("a.properties", "url=real\n#---\n" + ON + "dev\nurl=test\n"));
        assertThat(rows()).containsExactly("application//url=real", "application/dev/url=test");
    }

    @Test
    void lastDocumentWinsInEachOrderOfProfiles() throws IOException {
        succeed("import", file("application.yml", "a: 0\n---\n" + ON + "dev\na: 1\n---\n" + ON + "prod\na: 2\n"));
        assertSame("orders", "", "dev", "dev,prod", "prod,dev");
    }

    @Test
    void datesStayAsWritten() throws IOException {
        succeed("import", file("application.yml", "start: 2027-03-01\nnone: {}\n"));
        assertThat(rows()).contains("application//start=2027-03-01");
        assertSame("orders", "");
    }

    @Test
    void fileReplacesListsAndSpellingsAndNamesWhatItKeeps() throws IOException {
        succeed("import", file("a.yml", "admins: [ann, bob]\nhosts: a,b\nmax-size: 1\nold: x\nports: [1]"));
        Path next = file("a.yml", "admins: [ann]\nhosts: [c]\nmaxSize: 2\nports: []");
        Result result = succeed("import", next);
        assertThat(agent.values("SELECT key FROM config ORDER BY 1"))
                .containsExactly("admins[0]", "hosts[0]", "maxSize", "old", "ports");
        assertThat(result.out()).contains("- application/admins[1]=bob");
        assertThat(result.err()).contains("--prune removes them: application/old");
        succeed("import", next, "--prune", "--profile=dev");
        succeed("import", next, "--prune", "--namespace=blue");
        succeed("import", next, "--prune", "--application=orders");
        assertThat(rows()).contains("application//old=x");
        succeed("import", next, "--prune");
        assertThat(rows()).doesNotContain("application//old=x");
    }

    @Test
    void folderIsSplitIntoApplicationsAndProfiles() throws IOException {
        file("application.yml", "port: 0\n---\n" + ON + "mysql\ndb: mysql");
        file("application-prod.yml", "port: 80");
        file("customers-service.yml", ON + "default\nport: 1\n---\n" + ON + "docker\nport: 2");
        file("customers-service-eu-west.yml", "port: 3");
        file("orders-prod.yml", "port: 4");
        file("customers-service-ui.yml", "spring.application.name: customers-service-ui\nport: 5");
        file("README.md", "text");
        assertThat(succeed("import", folder).err())
                .contains("orders-prod: application orders, profile prod", "README.md");
        for (String application : List.of("customers-service", "customers-service-ui", "orders")) {
            assertSame(application, "", "prod", "docker,mysql", "prod,eu-west", "eu-west,prod");
        }
    }

    @Test
    void listOfProfilesDecidesHowNamesAreSplit() throws IOException {
        for (String name : List.of("orders", "orders-api", "load-test", "stock-blue")) {
            file(name + ".yml", "a: 1");
        }
        succeed("import", folder, "--profiles=blue");
        assertThat(rows())
                .containsExactlyInAnyOrder("orders//a=1", "orders-api//a=1", "load-test//a=1", "stock/blue/a=1");
    }

    @Test
    void dryRunPrintsTheDifference() throws IOException {
        file("orders.yml", "{a: 1, b: 2, c: 3}");
        succeed("import", folder);
        List<Object> before = rows();
        file("orders.yml", "{a: 1, b: 4}");
        file("orders-prod.yml", "d: 5");
        assertThat(succeed("import", folder, "--dry-run", "--prune").out().lines())
                .containsExactly("- orders/c=3", "- orders/b=2", "+ orders/b=4", "+ orders,prod/d=5");
        assertThat(succeed("import", folder, "--dry-run", "--no-prune", "--csv").out())
                .contains("+,orders,prod,d,5")
                .doesNotContain("c,3");
        assertThat(rows()).isEqualTo(before);
        succeed("import", folder);
        assertThat(succeed("import", folder, "--dry-run").out()).isEmpty();
    }

    @Test
    void folderRemovesOtherRowsOnlyWithPrune() throws IOException {
        succeed("set", "by-hand", "1", "--application=orders");
        succeed("set", "by-hand", "2", "--application=orders", "--profile=prod");
        file("orders.yml", "a: 1");

        assertThat(succeed("import", folder).err()).contains("--prune removes them");
        assertThat(rows()).containsExactlyInAnyOrder("orders//a=1", "orders//by-hand=1", "orders/prod/by-hand=2");

        succeed("import", folder, "--prune");
        assertThat(rows()).containsExactly("orders//a=1");
    }

    @Test
    void importIsOneTransaction() throws IOException {
        file("orders.yml", "a: 1");
        file("stock.yml", "a: 2");
        long before = agent.node
                .write(Statement.of("INSERT INTO config (application, key) VALUES ('orders', 'old')"))
                .version();
        succeed("import", folder, "--prune");
        assertThat(agent.node.write(Statement.of("DELETE FROM config")).version())
                .isEqualTo(before + 2);
    }

    @Test
    void whatTheTableCannotExpressIsRefusedBeforeAnythingIsWritten() throws IOException {
        file("application.yml", "fine: 1");
        for (List<String> refusal : List.of(
                List.of(ON + "'!prod'", "'!prod'"),
                List.of(ON + "a & b", "'a & b'"),
                List.of(ON + "${stage}", "${stage}"),
                List.of(ON + "eu", "both must be active"),
                List.of("spring.config.activate.on-cloud-platform: kubernetes", "on-cloud-platform"),
                List.of("spring.profiles: dev", "replaced it"),
                List.of("spring.profiles.include: [a]", "profiles are chosen before"),
                List.of("spring.profiles.group.a: b", "profiles are chosen before"),
                List.of("spring.config.import: more.yml", "cannot import"),
                List.of("a: 1\na: 2", "duplicate key a"),
                List.of("a: !!binary AAEC", "holds text"),
                List.of("a: &x [*x]", "orders-prod.yml"),
                List.of("a=1", "keys and values"))) {
            file("orders-prod.yml", refusal.get(0));
            Result result = ConfigEnvironments.config(agent, "import", folder);
            assertThat(result.status()).as(refusal.get(0)).isEqualTo(1);
            assertThat(result.err()).contains("orders-prod.yml", refusal.get(1));
        }
        assertThat(rows()).isEmpty();
    }

    @Test
    void tokenThatCannotReadReplacesLists(@TempDir Path directory) throws IOException {
        String secret = "writer-0123456789abcdef";
        AccessToken token = new AccessToken("writer", secret, Set.of(Scope.WRITE), Set.of());
        try (TestAgent guarded =
                new TestAgent(directory, "", new HttpApiOptions(List.of(token), true, HttpApiLimits.DEFAULT))) {
            for (String text : List.of("{a: [1, 2], b: x, c: [1], d: 1}", "{a: [1], b: [1], c: x}")) {
                assertThat(ConfigEnvironments.config(guarded, "import", file("a.yml", text), "--token", secret)
                                .err())
                        .contains("values set");
            }
            assertThat(ConfigEnvironments.config(guarded, "import", folder, "--prune", "--token", secret)
                            .err())
                    .contains("lacks the scope read");
            ConfigEnvironments.config(guarded, "set", "e", "1", "--token", secret);
            assertThat(guarded.values("SELECT key FROM config ORDER BY 1"))
                    .containsExactly("a[0]", "b[0]", "c", "d", "e");
        }
    }

    @Test
    void setChangesAllSpellings() throws IOException {
        succeed("import", file("a.yml", "bound.max-size: 1"));

        Result result = succeed("set", "bound.maxSize", "2");

        assertThat(ConfigEnvironments.bound(ConfigEnvironments.ofTable(agent, "orders", ""))
                        .maxSize())
                .isEqualTo("2");
        assertThat(result.err()).contains("bound.max-size");
    }

    @Test
    void setRefusesWhatApplicationsWouldNotSee() {
        succeed("set", "admins", "ann,bob");
        agent.write("INSERT INTO config (key, value, format) VALUES ('b.yml', 'b: 1', 'yaml')");
        List<Object> before = rows();

        assertThat(ConfigEnvironments.config(agent, "set", "admins[0]", "eve").err())
                .contains("whole list");
        assertThat(ConfigEnvironments.config(agent, "set", "b.yml", "b: 2").err())
                .contains("is a document");
        for (String option : List.of("--application=", "--application=a,b", "--profile=dev ")) {
            assertThat(ConfigEnvironments.config(agent, "set", "a", "1", option).err())
                    .contains("one name");
        }
        assertThat(rows()).isEqualTo(before);
    }

    @Test
    void setNamesTheRowsThatOverrideIt() throws IOException {
        file("application-prod.yml", "a: 1");
        file("orders.yml", "a: 2");
        succeed("import", folder);

        assertThat(succeed("set", "a", "3", "--profile=prod").err()).contains("orders,prod/a");
        assertThat(succeed("set", "a", "3", "--profile=prod", "--application=orders")
                        .err())
                .isEmpty();
    }

    @Test
    void namesTheRowsThatGetAnotherOrderOfProfiles() throws IOException {
        succeed("import", file("a.yml", ON + "dev\na: 1\n---\n" + ON + "prod\na: 2"));
        Path second = file("b.yml", ON + "prod\nb: 1\n---\n" + ON + "dev\nb: 2");

        assertThat(succeed("import", second).err()).containsPattern("order of profiles.*application,dev/a");
        assertThat(succeed("import", second).err()).doesNotContain("order of profiles");
    }

    @Test
    void jsonIsNotTakenForYaml() throws IOException {
        succeed("import", file("a.json", "{/* c */ \"a\": NaN // d\n, \"b\": [1.10, \"x\\/\u0085😀\"]}"));

        assertThat(rows())
                .containsExactly("application//a=NaN", "application//b[0]=1.10", "application//b[1]=x/\u0085😀");
        assertThat(ConfigEnvironments.config(agent, "import", file("a.json", "{\n\"a\": [1 2]}"))
                        .err())
                .contains("line 2, is not valid JSON");
    }

    @Test
    void setRefusesConditions() {
        assertThat(ConfigEnvironments.config(agent, "set", "spring.config.activate.onProfile", "dev")
                        .err())
                .contains("--profile");
        assertThat(ConfigEnvironments.config(agent, "set", "a", "1", "--profile=dev,test")
                        .err())
                .contains("one name");
        assertThat(rows()).isEmpty();
    }

    @Test
    void exportAndImportGiveTheSameRows() throws IOException {
        Random random = new Random(1);
        List<String> parts =
                List.of(" ", "\t", "\n", "\r", "\f", "\\", "=", ":", "#", "!", "#---", "u", "ü", "😀", ",", "\u0085");
        Function<Integer, String> text = length ->
                random.ints(length, 0, parts.size()).mapToObj(parts::get).collect(Collectors.joining());
        agent.node.write(IntStream.range(0, 500)
                .mapToObj(i -> Statement.of(
                        "INSERT INTO config (key, value) VALUES (?, ?)", (i + text.apply(3)).trim(), text.apply(i % 5)))
                .toArray(Statement[]::new));
        List<Object> before = rows();
        agent.write(
                "INSERT INTO config (profile, key, value, format) VALUES ('', 'b.yml', 'b: 1', 'yaml'), ('dev', 'c', '1', 'value')");
        Result export = succeed("export");
        agent.write("DELETE FROM config");
        succeed("import", file("a.properties", export.out()));
        assertThat(rows()).containsExactlyElementsOf(before);
        assertThat(export.err()).contains("document b.yml", "profile dev");
        succeed("set", "#a", "1");
        assertThat(ConfigEnvironments.config(agent, "export").err()).contains("cannot read the key '#a'");
    }

    private void assertSame(String application, String... combinations) {
        for (String profiles : combinations) {
            ConfigEnvironments.assertSame(agent, folder, application, profiles, "");
        }
    }

    private Path file(String name, String text) throws IOException {
        return Files.writeString(folder.resolve(name), text);
    }

    private Result succeed(Object... arguments) {
        Result result = ConfigEnvironments.config(agent, arguments);
        assertThat(result.status()).as(result.err()).isZero();
        return result;
    }

    private List<Object> rows() {
        return agent.values(
                "SELECT application || '/' || profile || '/' || key || '=' || value FROM config ORDER BY 1");
    }
}
