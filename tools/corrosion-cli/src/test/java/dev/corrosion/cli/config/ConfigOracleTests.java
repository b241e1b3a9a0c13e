package dev.corrosion.cli.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.build.Seeds;
import dev.corrosion.build.Tier;
import dev.corrosion.cli.TestAgent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Imports generated files, each time over those before, and compares the result with Spring Boot's reading of them. */
@Tag("medium")
class ConfigOracleTests {

    private static final List<String> PROFILES = List.of("dev", "prod", "eu-west", "default");
    private static final List<String> YAML = List.of(
            "2027-03-01",
            "2027-03-01T10:00:00Z",
            "1.10",
            "010",
            "0x1F",
            "1_000",
            "12:30",
            "1e3",
            "off",
            "~",
            "''",
            "' a '",
            "Zürich 北京",
            "\"a\\nb\\\\\"",
            "'#---'",
            "123456789012345678901234567890",
            "'${absent:x}'");
    private static final List<String> PROPERTIES =
            List.of("2027-03-01", "", "a ", "\\ a", "a\\\n  b", "C:\\\\x", "Zürich", "\\u5317", "a=b#c", "${absent:y}");

    @Test
    void tableGivesTheEnvironmentOfTheFiles(@TempDir Path directory) throws IOException {
        check(directory, 0, 1, 2, 3, 4, 5);
    }

    @Test
    @Tag("long")
    @Tag("nightly")
    void manySeeds(@TempDir Path directory) throws IOException {
        check(directory, Seeds.range("config", 6, Tier.choose(17, 45)).toArray());
    }

    private static void check(Path directory, long... seeds) throws IOException {
        int refused = 0;
        try (TestAgent agent = new TestAgent(directory)) {
            for (long seed : seeds) {
                Random random = new Random(seed * 0x9E3779B97F4A7C15L);
                Path folder = Files.createDirectory(directory.resolve("seed" + seed));
                boolean single = seed % 3 == 0;
                Map<String, String> files = files(random, single);
                for (Map.Entry<String, String> file : files.entrySet()) {
                    Files.writeString(
                            folder.resolve(file.getKey()),
                            file.getValue(),
                            file.getKey().endsWith(".properties")
                                    ? StandardCharsets.ISO_8859_1
                                    : StandardCharsets.UTF_8);
                }
                List<Object> before = agent.values("SELECT * FROM config");
                TestAgent.Result result = single
                        ? ConfigEnvironments.config(
                                agent,
                                "import",
                                folder.resolve(files.keySet().iterator().next()),
                                "--prune")
                        : ConfigEnvironments.config(agent, "import", folder, "--prune");
                if (result.status() != 0) {
                    assertThat(result.err()).contains("need another order of profiles");
                    assertThat(agent.values("SELECT * FROM config")).isEqualTo(before);
                    refused++;
                    continue;
                }
                for (String profiles : combinations(random)) {
                    ConfigEnvironments.assertSame(
                            agent, folder, single ? "other" : "customers-service", profiles, "in seed " + seed + files);
                }
            }
        }
        System.out.println(refused + " of " + seeds.length + " imports were refused");
        if (Seeds.areFixed("config")) {
            assertThat(refused).isLessThanOrEqualTo(seeds.length / 3);
        }
    }

    private static List<String> combinations(Random random) {
        List<String> combinations = new ArrayList<>(List.of("", "dev", "prod", "eu-west"));
        for (int size : List.of(2, 3, 4)) {
            List<String> profiles = new ArrayList<>(PROFILES);
            Collections.shuffle(profiles, random);
            List<String> active = profiles.subList(0, size);
            combinations.add(String.join(",", active));
            Collections.reverse(active);
            combinations.add(String.join(",", active));
        }
        return combinations;
    }

    private static Map<String, String> files(Random random, boolean single) {
        Map<String, String> files = new TreeMap<>();
        for (String application : single ? List.of("application") : List.of("application", "customers-service")) {
            int count = single ? 1 : 1 + random.nextInt(4);
            for (int i = 0; i < count; i++) {
                String suffix = i == 0 || random.nextInt(5) == 0 ? "" : "-" + pick(random, PROFILES);
                String extension = pick(random, List.of(".yml", ".yaml", ".properties"));
                boolean yaml = !extension.equals(".properties");
                files.put(
                        application + suffix + extension,
                        IntStream.rangeClosed(0, random.nextInt(single ? 5 : 3))
                                .mapToObj(n -> (suffix.isEmpty() && random.nextInt(4) <= 2 * Math.min(n, 1)
                                                ? condition(random, yaml)
                                                : "")
                                        + document(random, yaml))
                                .collect(Collectors.joining(
                                        yaml ? "---\n" : pick(random, List.of("#---\n", "!---\n")))));
            }
        }
        return files;
    }

    private static String condition(Random random, boolean yaml) {
        String form = pick(random, List.of("A", "A", "A", "A", "A, B", "A | B", yaml ? "[A, B]" : "(A | B)"));
        return "spring.config.activate." + pick(random, List.of("on-profile: ", "onProfile: "))
                + form.replace("A", pick(random, PROFILES)).replace("B", pick(random, PROFILES)) + "\n";
    }

    /** Picks one form of some settings; {@code @} stands for a value. */
    private static String document(Random random, boolean yaml) {
        List<List<String>> settings = new ArrayList<>(List.of(
                List.of("a: @", "b.c: @"), List.of("bound.max-size: @", "bound.maxSize: @", "bound.max_size: @")));
        settings.addAll(
                yaml
                        ? List.of(
                                List.of("b: {d: &x @, e: *x}", "b: {<<: {d: @}, 北: @, 京: @}"),
                                List.of(
                                        "bound.admins: [@]",
                                        "bound.admins: [@, @, @]",
                                        "bound.admins: []",
                                        "bound.admins: x,y"),
                                List.of("bound.routes: [{id: @}]", "bound.routes: [{id: @, tags: [@, @]}, {id: @}]"),
                                List.of(
                                        "bound.labels: {x: @, '[a/b]': @}",
                                        "bound.labels: {'[a.b]': @}",
                                        "bound.pages: {404: @}",
                                        "bound.pages: {0: @, 500: @}"),
                                List.of("bound.groups: {a: [@, @], b: [@]}", "bound.groups: {a: [@]}"))
                        : List.of(
                                List.of("b.d @", "b\\:e = @"),
                                List.of("bound.admins[0]=@", "bound.admins[]=p,q", "bound.admins=r,s", "bound.admins="),
                                List.of("bound.routes[0].tags[0]=@", "bound.routes[0].id=@\nbound.routes[1].id=@"),
                                List.of("bound.labels.x=@", "bound.labels[a/b]=@", "bound.pages[404]=@"),
                                List.of("bound.groups.a=t", "bound.groups.b[0]=@\nbound.groups.b[1]=@")));
        Collections.shuffle(settings, random);
        String text = settings.stream()
                .limit(1 + random.nextInt(4))
                .map(forms -> pick(random, forms) + "\n")
                .collect(Collectors.joining());
        return Pattern.compile("@")
                .matcher(text)
                .replaceAll(at -> Matcher.quoteReplacement(pick(random, yaml ? YAML : PROPERTIES)));
    }

    private static String pick(Random random, List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
