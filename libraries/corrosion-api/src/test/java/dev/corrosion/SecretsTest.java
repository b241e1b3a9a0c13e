package dev.corrosion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.build.Project;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SecretsTest {

    private static final String SETTING = "corrosion.security.secret";

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '\u0001',
            value = {
                "${CLUSTER_SECRET}                            | environment variable CLUSTER_SECRET",
                "  ${CLUSTER_SECRET}                          | environment variable CLUSTER_SECRET",
                "\"${CLUSTER_SECRET}\"                        | environment variable CLUSTER_SECRET",
                "production-europe-${CLUSTER_SECRET}          | environment variable CLUSTER_SECRET",
                "${cluster.secret-key}                        | environment variable CLUSTER_SECRETKEY",
                "${CLUSTER_SECRET:?is missing}                | environment variable CLUSTER_SECRET",
                "${A_PART}${ANOTHER_PART}                     | environment variable A_PART",
                "$CLUSTER_SECRET                              | environment variable CLUSTER_SECRET",
                "$env:CLUSTER_SECRET                          | environment variable CLUSTER_SECRET",
                "$corrosionSecretOfAll                        | CORROSIONSECRETOFALL",
                "%CLUSTER_SECRET%                             | environment variable CLUSTER_SECRET",
                "@cluster.secret@                             | set cluster.secret",
                "#{systemEnvironment['CLUSTER_SECRET']}       | systemEnvironment",
                "${{ secrets.CLUSTER_SECRET }}                | secrets.CLUSTER_SECRET",
                "{{ .Values.corrosion.secret }}               | .Values.corrosion.secret",
                "{{ cluster_secret }}                         | cluster_secret",
                "$(CLUSTER_SECRET)                            | environment variable CLUSTER_SECRET",
                "$(openssl rand -base64 32)                   | openssl rand",
            })
    void rejectsPlaceholdersWithVariableToSet(String text, String remedy) {
        assertThatThrownBy(() -> Secrets.require(text, SETTING))
                .isInstanceOf(UnusableSecretException.class)
                .hasMessageStartingWith(SETTING + " contains the unresolved placeholder ")
                .hasMessageContaining(remedy);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                " \n",
                "changeme",
                "change-me-change-me",
                "CHANGE_ME_PLEASE_123",
                "<secret>",
                "<the secret of ops>",
                "your-secret-goes-here",
                "openssl rand -base64 32",
                "`openssl rand -base64 32`",
                "{cipher}AQBvZ2l4dXJlb2ZhbGw",
                "ENC(Gk3xLm9QdU2bYw7t)",
                "/run/secrets/cluster-secret",
                "file:/run/secrets/cluster-secret",
                "vault:secret/data/cluster#secret",
            })
    void rejectsGuessableSecretsAndReferences(String text) {
        assertThatThrownBy(() -> Secrets.require(text, SETTING))
                .isInstanceOf(UnusableSecretException.class)
                .hasMessageStartingWith(SETTING + " ")
                .hasMessageContaining(": ");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "q8Jr$mV5sT2xZ7bN",
                "$q8Jr0mV5sT2xZ7bN",
                "$2y$10$N9qo8uLOickgx2ZMRZoMye",
                "pa$$w0rd{with}#all@of%them!",
                "$a8f3kd93kfj2l4k5",
                "a secret that is only used in tests",
                "correct horse battery staple",
                "0f8fad5b-d9cb-469f-a165-70867728950e",
            })
    void acceptsSecretsWithAnyCharacters(String secret) {
        assertThat(Secrets.require(secret, SETTING)).isEqualTo(secret);
    }

    @Test
    void acceptsRandomSecrets() {
        Random random = new Random(20);
        String printable = Stream.iterate('!', c -> c <= '~', c -> (char) (c + 1))
                .filter(c -> c != '"' && c != '\'')
                .map(String::valueOf)
                .reduce("", String::concat);
        for (String alphabet : List.of(printable, "0123456789abcdef", printable.replaceAll("[^\\w$!%]", ""))) {
            for (int i = 0; i < 10_000; i++) {
                String secret = random.ints(16 + random.nextInt(30), 0, alphabet.length())
                        .mapToObj(at -> alphabet.substring(at, at + 1))
                        .reduce("", String::concat);
                assertThat(Secrets.require(secret, SETTING)).isEqualTo(secret);
            }
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '\u0001',
            ignoreLeadingAndTrailingWhitespace = false,
            value = {
                "q8Jr0mV5sT2xZ7bN |blank or line end",
                "'q8Jr0mV5sT2xZ7bN'|quotation marks",
                "\u201cq8Jr0mV5sT2xZ7bN\u201d|quotation marks",
                "mySuperSecretPassword|guessed",
                "corrosion-cluster-secret|guessed",
                "********************|guessed",
                "random-key:AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=|guessed",
                "random-key:q8Jr0mV5sT2xZ7bN|ordinary secret",
            })
    void acceptsWeakSecretsWithWarning(String secret, String warning) {
        CorrosionOptions options = CorrosionOptions.builder()
                .database(Path.of("data.db"))
                .secret(secret)
                .acceptedSecrets(List.of(secret))
                .build();
        assertThat(options.secret()).isEqualTo(secret);
        assertThat(options.acceptedSecrets()).containsExactly(secret);
        assertThat(Secrets.weakness(secret).orElseThrow()).contains(warning);
        assertThat(Secrets.weakness("q8Jr0mV5sT2xZ7bN")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"q8Jr0mV5", "your-secret-goes-here", "file:/run/secrets/cluster"})
    void recommendsRandomKeyForCluster(String secret) {
        assertThatThrownBy(() -> CorrosionOptions.builder()
                        .database(Path.of("data.db"))
                        .secret(secret)
                        .build())
                .hasMessageContaining("`echo random-key:$(openssl rand -base64 32)`");
    }

    @Test
    void recommendsRandomKeyForWeakSecretButNotForToken() {
        assertThat(Secrets.weakness("mySuperSecretPassword").orElseThrow()).contains("random-key:");
        assertThatThrownBy(() -> Secrets.require("<token>", "corrosion.agent-token"))
                .hasMessageContaining("`openssl rand -base64 32`");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "random-key:$(openssl rand -base64 32)",
                "echo random-key:$(openssl rand -base64 32)",
                "`echo random-key:$(openssl rand -base64 32)`"
            })
    void rejectsRecommendedCommandAsSecret(String text) {
        assertThatThrownBy(() -> Secrets.requireClusterSecret(text, SETTING))
                .isInstanceOf(UnusableSecretException.class);
    }

    @Test
    void takesOnlyTheExactFormForARandomKey() {
        String bytes = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";
        String key = "random-key:" + bytes;

        assertThat(Secrets.isRandomKey(Secrets.require(key, SETTING))).isTrue();
        assertThat(Secrets.weakness(key)).isEmpty();
        assertThat(List.of(bytes, key + "\n", "a" + key, key.replace("AA", "A"), key.replace("=", "")))
                .noneMatch(Secrets::isRandomKey);
    }

    @Test
    void acceptsAnyPasswordExceptPlaceholders() {
        assertThat(Secrets.requireResolved("changeit", "password")).isEqualTo("changeit");
        assertThatThrownBy(() -> Secrets.requireResolved("${KEYSTORE_PASSWORD}", "password"))
                .hasMessageContaining("KEYSTORE_PASSWORD");
    }

    @Test
    void rejectsSecretsShownInDocumentation() throws IOException {
        Pattern example = Pattern.compile("(?s)```.*?```");
        Pattern assignment =
                Pattern.compile("(?i)(?:secret|token|password)[:=]\\s*(\\S*\\$\\([^)]*\\)|\\$\\{[^}]*}|[^\\s,]+)");
        List<String> shown = new ArrayList<>();
        try (Stream<Path> docs = Files.walk(Project.ROOT.resolve("docs"))) {
            for (Path page : Stream.concat(
                            Stream.of(Project.ROOT.resolve("README.md")),
                            docs.filter(file -> file.toString().endsWith(".md")))
                    .toList()) {
                Matcher examples = example.matcher(Files.readString(page));
                while (examples.find()) {
                    assignment.matcher(examples.group()).results().forEach(found -> shown.add(found.group(1)));
                }
            }
        }
        assertThat(shown).contains("${CLUSTER_SECRET}").allSatisfy(text -> assertThatThrownBy(
                        () -> CorrosionOptions.builder()
                                .database(Path.of("data.db"))
                                .secret(text)
                                .build())
                .isInstanceOf(UnusableSecretException.class));
    }

    @Test
    void rejectsPlaceholdersInClusterIdAndWriteRules() {
        CorrosionOptions.Builder options = CorrosionOptions.builder().database(Path.of("data.db"));
        assertThatThrownBy(() -> options.clusterId("${CLUSTER_ID}").build())
                .hasMessageContaining("corrosion.cluster.id")
                .hasMessageContaining("variable CLUSTER_ID");
        assertThatThrownBy(() -> new WriteRule(List.of("${GUARDED}"), Set.of(), Set.of()))
                .hasMessageContaining("corrosion.security.write-rules")
                .hasMessageContaining("GUARDED");
    }
}
