package dev.corrosion.docs;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.build.Project;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;

/** The manifests in deploy follow the schemas of Kubernetes, and they and the Dockerfiles name what exists. */
class DeploymentFilesTest {

    private static final Path DEPLOY = Project.ROOT.resolve("deploy");
    private static final Pattern VARIABLE = Pattern.compile("\\bCORROSION_[A-Z0-9_]+(?==)");

    private static final Pattern SECRET_KEY = Pattern.compile("--from-literal=([a-z-]+)=");

    /** Read by the start script of the agent, by Kubernetes, and by Spring Boot. */
    private static final Set<String> OTHER_VARIABLES = Set.of(
            "CORROSION_JAVA_OPTIONS",
            "POD_NAMESPACE",
            "SPRING_APPLICATION_NAME",
            "MANAGEMENT_SERVER_PORT",
            "SPRING_CLOUD_SERVICEREGISTRY_AUTOREGISTRATION_REGISTERMANAGEMENT");

    static Stream<Path> manifests() throws IOException {
        return files("kubernetes");
    }

    static Stream<Path> dockerfiles() throws IOException {
        return files("docker");
    }

    private static Stream<Path> files(String folder) throws IOException {
        try (Stream<Path> files = Files.list(DEPLOY.resolve(folder))) {
            return files.sorted().toList().stream();
        }
    }

    @ParameterizedTest
    @MethodSource("manifests")
    void manifestsFollowTheSchema(Path file) {
        assertThat(KubernetesManifest.read(file))
                .isNotEmpty()
                .allSatisfy(manifest -> assertThat(manifest.schemaViolation()).isNull());
    }

    @Test
    void violationsOfTheSchemaAreFound() throws IOException {
        String text = Files.readString(DEPLOY.resolve("kubernetes").resolve("application.yaml"));
        Path wrong = Files.createTempFile("wrong", ".yaml");
        try {
            Files.writeString(wrong, text.replace("readinessProbe", "readyProbe"));
            assertThat(KubernetesManifest.read(wrong)).anySatisfy(manifest -> assertThat(manifest.schemaViolation())
                    .contains("readyProbe"));
        } finally {
            Files.delete(wrong);
        }
    }

    @ParameterizedTest
    @MethodSource("manifests")
    void manifestsAreConsistent(Path file) throws IOException {
        List<KubernetesManifest> all = KubernetesManifest.read(file);
        Set<String> secrets = secretKeys();
        for (KubernetesManifest workload : all) {
            for (JsonObject container : workload.containers()) {
                Set<String> ports = text(container, "ports.name");
                assertThat(text(container, "env.name")).allMatch(DeploymentFilesTest::isKnown);
                assertThat(secrets).containsAll(text(container, "env.valueFrom.secretKeyRef.key"));
                assertThat(ports)
                        .containsAll(text(container, "readinessProbe.httpGet.port"))
                        .containsAll(text(container, "livenessProbe.httpGet.port"))
                        .containsAll(text(container, "startupProbe.httpGet.port"));
                assertThat(text(container, "volumeMounts.name"))
                        .isEqualTo(
                                Stream.of("spec.template.spec.volumes.name", "spec.volumeClaimTemplates.metadata.name")
                                        .flatMap(workload::text)
                                        .collect(Collectors.toSet()));
                if (ports.contains("cluster")) {
                    assertThat(text(container, "ports.containerPort"))
                            .contains(Integer.toString(CorrosionOptions.DEFAULT_PORT));
                }
            }
        }
    }

    @ParameterizedTest
    @MethodSource("manifests")
    void selectorsFindPods(Path file) {
        List<KubernetesManifest> all = KubernetesManifest.read(file);
        if (!file.endsWith("client.yaml") && !file.endsWith("job.yaml") && !file.endsWith("network-policy.yaml")) {
            all = Stream.of(all, read("seeds.yaml"), file.endsWith("seeds.yaml") ? read("application.yaml") : all)
                    .flatMap(List::stream)
                    .toList();
        }
        Set<String> labels = all.stream()
                .flatMap(manifest -> labels(manifest, "spec.template.metadata.labels"))
                .collect(Collectors.toSet());
        for (KubernetesManifest manifest : all) {
            boolean isService = manifest.kind().equals("Service");
            assertThat(labels(manifest, isService ? "spec.selector" : "spec.selector.matchLabels"))
                    .as(manifest.kind() + " " + manifest.name())
                    .allMatch(labels::contains);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"application.yaml", "stateful.yaml", "agent.yaml"})
    void nodesStopARolloutWhenCutOffAndKeepTheIdOfARunningCluster(String file) {
        assertThat(variable(file, "CORROSION_READINESS_WAITFOR", "value")).containsExactly("synced");
        assertThat(variable(file, "CORROSION_READINESS_READYNODES", "value")).containsExactly("corrosion-ready");
        assertThat(variable(file, "CORROSION_READINESS_FAILONTIMEOUT", "value")).containsExactly("true");
        assertThat(variable(file, "CORROSION_CLUSTER_ID", "valueFrom.configMapKeyRef.optional"))
                .containsExactly("true");
    }

    @ParameterizedTest
    @ValueSource(strings = {"application.yaml", "stateful.yaml", "client.yaml", "job.yaml"})
    void applicationsHaveTheNameOfTheirWorkload(String file) {
        assertThat(variable(file, "SPRING_APPLICATION_NAME", "value"))
                .containsExactly(read(file).get(0).name());
    }

    private static Stream<String> variable(String file, String name, String path) {
        return read(file).stream()
                .flatMap(manifest -> KubernetesManifest.at(manifest.content(), "spec.template.spec.containers.env"))
                .map(JsonElement::getAsJsonObject)
                .filter(variable -> text(variable, "name").contains(name))
                .flatMap(variable -> KubernetesManifest.text(variable, path));
    }

    @Test
    void rolloutOfAgentsWaitsForTheirDataAndKeepsIt() {
        KubernetesManifest agents = KubernetesManifest.read(DEPLOY.resolve("kubernetes/agent.yaml")).stream()
                .filter(manifest -> manifest.kind().equals("DaemonSet"))
                .findFirst()
                .orElseThrow();
        assertThat(agents.text("spec.template.spec.containers.readinessProbe.httpGet.path"))
                .containsExactly("/v1/ready");
        assertThat(agents.text("spec.template.spec.volumes.hostPath.path")).hasSize(1);
        assertThat(agents.text("spec.updateStrategy.rollingUpdate.maxSurge"))
                .as("a second agent cannot open the same directory")
                .containsExactly("0");
    }

    @Test
    void agentsOfEachNamespaceHaveTheirOwnDirectory() {
        for (String containers : List.of("spec.template.spec.initContainers", "spec.template.spec.containers")) {
            assertThat(ofAgents(containers + ".volumeMounts.subPathExpr")).containsExactly("$(POD_NAMESPACE)");
            assertThat(ofAgents(containers + ".env.name")).contains("POD_NAMESPACE");
            assertThat(ofAgents(containers + ".env.valueFrom.fieldRef.fieldPath"))
                    .contains("metadata.namespace");
        }
    }

    @Test
    void applicationsGetATokenThatCannotChangeTheConfiguration() {
        String variables = "spec.template.spec.containers.env.";
        assertThat(ofAgents(variables + "value"))
                .containsSubsequence("applications", "application", "operators", "read,write");
        assertThat(ofAgents(variables + "valueFrom.secretKeyRef.key"))
                .containsSubsequence("agent-token", "operator-token");
        assertThat(read("client.yaml").stream()
                        .flatMap(manifest -> manifest.text(variables + "valueFrom.secretKeyRef.key")))
                .containsExactly("agent-token");
    }

    @Test
    void serviceMeshLeavesTheSessionsOfClientsAlone() {
        assertThat(ofAgents("spec.ports.appProtocol")).containsExactly("tcp");
    }

    @Test
    void deletingOneFileDeletesNothingOfAnother() throws IOException {
        assertThat(manifests()
                        .flatMap(file -> KubernetesManifest.read(file).stream())
                        .map(manifest -> manifest.kind() + " " + manifest.name()))
                .doesNotHaveDuplicates();
        assertThat(read("seeds.yaml"))
                .extracting(KubernetesManifest::name)
                .containsExactly("corrosion", "corrosion-ready");
    }

    private static List<KubernetesManifest> read(String file) {
        return KubernetesManifest.read(DEPLOY.resolve("kubernetes").resolve(file));
    }

    private static Stream<String> ofAgents(String path) {
        return read("agent.yaml").stream().flatMap(manifest -> manifest.text(path));
    }

    private static Stream<String> labels(KubernetesManifest manifest, String path) {
        return KubernetesManifest.at(manifest.content(), path)
                .flatMap(labels -> labels.getAsJsonObject().entrySet().stream())
                .map(Object::toString);
    }

    @ParameterizedTest
    @MethodSource("dockerfiles")
    void dockerfilesSetKnownProperties(Path file) throws IOException {
        assertThat(VARIABLE.matcher(Files.readString(file)).results().map(result -> result.group()))
                .isNotEmpty()
                .allMatch(DeploymentFilesTest::isKnown);
    }

    @Test
    void servicesOfComposeWaitForTheNamedVolumeAndStopBeforeIt() throws IOException {
        Object file = new Yaml().load(Files.readString(DEPLOY.resolve("compose/compose.yaml")));
        Map<String, JsonElement> services = new Gson()
                .toJsonTree(file)
                .getAsJsonObject()
                .getAsJsonObject("services")
                .asMap();
        List<String> withVolume = services.entrySet().stream()
                .filter(service -> service.getValue().getAsJsonObject().has("volumes"))
                .map(Map.Entry::getKey)
                .toList();

        assertThat(withVolume).isNotEmpty();
        services.forEach((name, element) -> {
            JsonObject service = element.getAsJsonObject();
            assertThat(text(service, "environment.CORROSION_CLUSTER_BOOTSTRAP").stream()
                            .flatMap(seeds -> Stream.of(seeds.split(",", -1))))
                    .as("seed nodes of " + name)
                    .containsAll(withVolume)
                    .as("a node that has lost its volume must find the others")
                    .containsAnyElementsOf(text(service, "networks.default.aliases"));
            assertThat(text(service, "depends_on"))
                    .containsExactlyInAnyOrderElementsOf(withVolume.contains(name) ? List.of() : withVolume);
        });
    }

    @Test
    void systemdNeverGivesUpRestartingTheAgent() throws IOException {
        Path unit = Project.ROOT.resolve("tools/corrosion-distribution/src/main/systemd/corrosion.service");
        assertThat(Files.readAllLines(unit))
                .containsSubsequence("[Unit]", "StartLimitIntervalSec=0", "[Service]", "Restart=always")
                .contains("RestartSec=2s", "RestartSteps=5", "RestartMaxDelaySec=30s");
    }

    @Test
    void jobThatDownloadsTheFilesOfAReleaseMayReadThem() throws IOException {
        String workflow = Files.readString(Project.ROOT.resolve(".github/workflows/release.yml"));
        assertThat(workflow).containsSubsequence("  publish:", "permissions:", "actions: read", "gh run download");
    }

    /** Returns the names in the command that creates the secret, which is a comment. */
    private static Set<String> secretKeys() throws IOException {
        Set<String> keys = new HashSet<>();
        for (Path file : (Iterable<Path>) manifests()::iterator) {
            SECRET_KEY.matcher(Files.readString(file)).results().forEach(result -> keys.add(result.group(1)));
        }
        return keys;
    }

    private static Set<String> text(JsonObject container, String path) {
        return KubernetesManifest.text(container, path).collect(Collectors.toSet());
    }

    /** Returns whether Spring Boot binds the variable to a property, which may be an element of a list. */
    private static boolean isKnown(String variable) {
        return OTHER_VARIABLES.contains(variable)
                || Properties.VARIABLES.stream()
                        .anyMatch(name -> variable.equals(name) || variable.matches(name + "_\\d+_[A-Z]+"));
    }

    private static final class Properties {

        static final Set<String> VARIABLES;

        static {
            try {
                VARIABLES = ConfigurationProperty.load().stream()
                        .map(property -> property.name()
                                .replace("-", "")
                                .replace('.', '_')
                                .toUpperCase(Locale.ROOT))
                        .collect(Collectors.toSet());
            } catch (IOException e) {
                throw new ExceptionInInitializerError(e);
            }
        }
    }
}
