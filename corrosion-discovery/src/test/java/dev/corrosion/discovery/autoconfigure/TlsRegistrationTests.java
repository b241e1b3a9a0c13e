package dev.corrosion.discovery.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.client.RestClient;

/** Web servers with TLS on the loopback address, whose name is localhost. */
@NullUnmarked
@Tag("medium")
@ExtendWith(OutputCaptureExtension.class)
class TlsRegistrationTests {

    private static final String PASSWORD = "password";
    private static final String WARNING = "is not valid for";

    @TempDir
    static Path directory;

    private static Path store;

    private TestApplications applications;

    @BeforeAll
    static void createCertificates() throws Exception {
        store = directory.resolve("keys.p12");
        createKey("name", "CN=Orders service", "-ext", "san=dns:localhost");
        createKey("common-name", "CN=localhost, O=Shop");
        createKey("address", "CN=Orders service", "-ext", "san=ip:127.0.0.1");
        KeyStore keys = KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
        writePem("name.crt", "CERTIFICATE", keys.getCertificate("name").getEncoded());
        writePem(
                "name.key",
                "PRIVATE KEY",
                keys.getKey("name", PASSWORD.toCharArray()).getEncoded());
    }

    private static void createKey(String alias, String subject, String... more)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(), "-J-XX:TieredStopAtLevel=1"));
        command.addAll(List.of("-genkeypair", "-keyalg", "EC", "-alias", alias, "-dname", subject));
        command.addAll(List.of("-keystore", store.toString(), "-storepass", PASSWORD));
        command.addAll(List.of(more));
        Process keytool = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("keytool.log").toFile())
                .start();
        assertThat(keytool.waitFor()).isZero();
    }

    private static void writePem(String file, String type, byte[] content) throws IOException {
        Files.writeString(
                directory.resolve(file),
                "-----BEGIN %s-----%n%s%n-----END %s-----%n"
                        .formatted(type, Base64.getMimeEncoder().encodeToString(content), type));
    }

    @BeforeEach
    void createApplications() throws SQLException {
        applications = new TestApplications();
    }

    @AfterEach
    void close() throws SQLException {
        applications.close();
    }

    @SafeVarargs
    private ConfigurableApplicationContext run(WebApplicationType type, List<String>... properties) {
        List<String> all = new ArrayList<>(List.of("server.address=127.0.0.1"));
        for (List<String> some : properties) {
            all.addAll(some);
        }
        return applications.run(type, Nothing.class, all.toArray(String[]::new));
    }

    private static List<String> keyStore(String prefix, String alias) {
        return List.of(
                prefix + ".key-store=file:" + store,
                prefix + ".key-store-password=" + PASSWORD,
                prefix + ".key-alias=" + alias);
    }

    @Test
    void callerThatVerifiesTheHostReachesServerWithBundle(CapturedOutput output) {
        ConfigurableApplicationContext context = run(
                WebApplicationType.SERVLET,
                List.of(
                        "server.ssl.bundle=web",
                        "spring.ssl.bundle.pem.web.keystore.certificate=file:" + directory.resolve("name.crt"),
                        "spring.ssl.bundle.pem.web.keystore.private-key=file:" + directory.resolve("name.key"),
                        "spring.ssl.bundle.pem.web.truststore.certificate=file:" + directory.resolve("name.crt")));
        RestClient caller = RestClient.builder()
                .requestFactory(new JdkClientHttpRequestFactory(HttpClient.newBuilder()
                        .sslContext(context.getBean(SslBundles.class)
                                .getBundle("web")
                                .createSslContext())
                        .build()))
                .build();

        assertThat(caller.get()
                        .uri(context.getBean(Registration.class).getUri() + "/actuator")
                        .retrieve()
                        .body(String.class))
                .contains("https://localhost:");
        assertThat(applications.services("host")).containsExactly("localhost");
        assertThat(output).doesNotContain(WARNING);
    }

    @Test
    void managementServerWithCertificateForTheAddressKeepsIt(CapturedOutput output) {
        run(
                WebApplicationType.SERVLET,
                List.of(
                        "server.ssl.certificate=file:" + directory.resolve("name.crt"),
                        "server.ssl.certificate-private-key=file:" + directory.resolve("name.key"),
                        "management.server.port=0",
                        "management.server.address=127.0.0.1"),
                keyStore("management.server.ssl", "address"));

        assertThat(applications.services("host")).containsExactly("localhost", "127.0.0.1");
        assertThat(applications.services("metadata").get(0)).contains("\"management.address\":\"127.0.0.1\"");
        assertThat(output).doesNotContain(WARNING);
    }

    @Test
    void managementServerAloneHasCertificateWithCommonName() {
        run(
                WebApplicationType.SERVLET,
                List.of("management.server.port=0", "management.server.address=127.0.0.1"),
                keyStore("management.server.ssl", "common-name"));

        assertThat(applications.services("host")).containsExactly("127.0.0.1", "localhost");
        assertThat(applications.services("metadata").get(0)).contains("\"management.address\":\"localhost\"");
    }

    @Test
    void configuredAddressStaysWithWarning(CapturedOutput output) {
        run(
                WebApplicationType.REACTIVE,
                List.of("corrosion.discovery.ip-address=127.0.0.1"),
                keyStore("server.ssl", "name"));

        assertThat(applications.services("host")).containsExactly("127.0.0.1");
        assertThat(output.getOut())
                .containsOnlyOnce(WARNING)
                .contains("server.ssl " + WARNING + " 127.0.0.1", "corrosion.discovery.hostname");
    }

    @Configuration(proxyBeanMethods = false)
    static class Nothing {}
}
