package dev.corrosion.docs;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.corrosion.build.Project;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rules for all examples of a deployment. The steps {@code containers} and {@code kubernetes} run these examples. */
class ProductionSettingsTest {

    static Stream<Path> examples() throws IOException {
        try (Stream<Path> pages = Files.list(Project.ROOT.resolve("docs/deploy"))) {
            Stream<Path> files = Stream.of("deploy/compose/compose.yaml", "deploy/docker/application.Dockerfile")
                    .map(Project.ROOT::resolve);
            return Stream.concat(pages.sorted(), files).toList().stream();
        }
    }

    @ParameterizedTest
    @MethodSource("examples")
    void nothingCallsTheActuatorOnThePortThatAGatewayRoutes(Path file) throws IOException {
        assertThat(Files.readAllLines(file))
                .noneMatch(line -> line.matches(".*[:/]8080(/| && printf 'GET /)actuator.*"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "deploy/compose/compose.yaml",
                "deploy/kubernetes/application.yaml",
                "deploy/kubernetes/client.yaml",
                "deploy/kubernetes/stateful.yaml",
                "docs/deploy/buildpacks.md",
                "docs/deploy/containers.md",
                "docs/deploy/ecs.md",
                "docs/deploy/vms.md"
            })
    void actuatorHasAPortOfItsOwnThatIsNoService(String file) throws IOException {
        assertThat(read(file))
                .containsPattern("MANAGEMENT_SERVER_PORT\\W+(value\\W+)?8090")
                .containsPattern(
                        "SPRING_CLOUD_SERVICEREGISTRY_AUTOREGISTRATION_REGISTERMANAGEMENT\\W+(value\\W+)?false");
    }

    @ParameterizedTest
    @ValueSource(strings = {"application.yaml", "client.yaml", "stateful.yaml"})
    void probesAskThePortOfTheActuator(String file) {
        KubernetesManifest workload = KubernetesManifest.read(Project.ROOT.resolve("deploy/kubernetes/" + file))
                .get(0);
        String container = "spec.template.spec.containers.";
        for (String probe : List.of("startupProbe", "livenessProbe", "readinessProbe")) {
            assertThat(workload.text(container + probe + ".httpGet.port")).containsExactly("management");
        }
        List<String> names = workload.text(container + "ports.name").toList();
        assertThat(workload.text(container + "ports.containerPort"))
                .element(names.indexOf("management"))
                .isEqualTo("8090");
    }

    /** Without a limit that it can see, a JVM sizes its heap for the whole machine. */
    @ParameterizedTest
    @MethodSource("examples")
    void eachContainerThatDockerRunsHasALimitOfMemory(Path file) throws IOException {
        assertThat(find("(?m)^[# ]*(docker run .*)", Files.readString(file))).allMatch(line -> line.contains(" -m "));
    }

    @Test
    void containerOnEcsHasTheLimitOfItsTask() throws IOException {
        JsonObject task = JsonParser.parseString(
                        find("(?s)```json(.*?)```", read("docs/deploy/ecs.md")).get(0))
                .getAsJsonObject();
        assertThat(KubernetesManifest.text(task, "containerDefinitions.memory"))
                .containsExactly(task.get("memory").getAsString());
    }

    /** While a unit with {@code DynamicUser} runs, a user with its name exists, and {@code useradd} refuses that name. */
    @ParameterizedTest
    @MethodSource("examples")
    void noNewUserHasTheNameOfAUnit(Path file) throws IOException {
        assertThat(find("(?m)^sudo useradd .* (\\S+)$", Files.readString(file))).doesNotContain("shop", "corrosion");
    }

    private static List<String> find(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(result -> result.group(1))
                .toList();
    }

    private static String read(String file) throws IOException {
        return Files.readString(Project.ROOT.resolve(file));
    }
}
