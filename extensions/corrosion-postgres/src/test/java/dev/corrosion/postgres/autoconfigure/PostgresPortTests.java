package dev.corrosion.postgres.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.CorrosionException;
import dev.corrosion.spring.CorrosionSchema;
import dev.corrosion.spring.autoconfigure.CorrosionAutoConfiguration;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Properties;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.util.PSQLException;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

/** Tests the properties of the port, TLS included. */
@Tag("medium")
@NullUnmarked
class PostgresPortTests {

    private static final String TOKEN = "0123456789abcdef0123";

    @TempDir
    Path directory;

    private ApplicationContextRunner runner = new ApplicationContextRunner();

    @BeforeEach
    void createRunner() {
        runner = new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        CorrosionAutoConfiguration.class,
                        SslAutoConfiguration.class,
                        CorrosionPostgresAutoConfiguration.class))
                .withBean(
                        CorrosionSchema.class,
                        () -> new CorrosionSchema("todo", "CREATE TABLE todo (id INTEGER NOT NULL PRIMARY KEY);"))
                .withPropertyValues(
                        "corrosion.node.data-directory=" + directory.resolve("data"), "corrosion.cluster.port=0");
    }

    /** Connects and returns the answer to a query. */
    private static long count(ApplicationContext context, String... settings) throws SQLException {
        try (Connection connection = connect(context, settings);
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT count(*) FROM todo")) {
            assertThat(rows.next()).isTrue();
            return rows.getLong(1);
        }
    }

    private static Connection connect(ApplicationContext context, String... settings) throws SQLException {
        Properties properties = new Properties();
        properties.setProperty("user", "test");
        for (int i = 0; i < settings.length; i += 2) {
            properties.setProperty(settings[i], settings[i + 1]);
        }
        int port = context.getBean(PostgresServerLifecycle.class).port();
        return DriverManager.getConnection("jdbc:postgresql://127.0.0.1:" + port + "/node", properties);
    }

    private ApplicationContextRunner withBundle(Certificates certificates) {
        String bundle = "spring.ssl.bundle.pem.pg.";
        return runner.withPropertyValues(
                "corrosion.postgres.port=0",
                "corrosion.postgres.ssl.bundle=pg",
                bundle + "keystore.certificate=" + certificates.certificate("server"),
                bundle + "keystore.private-key=" + certificates.key("server"),
                bundle + "truststore.certificate=" + certificates.authority());
    }

    @Test
    void isDisabledByDefault() {
        runner.run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(PostgresServerLifecycle.class));
        runner.withPropertyValues("corrosion.postgres.port=-1")
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(PostgresServerLifecycle.class));
    }

    @Test
    void openConnectionsEndWithApplication() {
        runner.withPropertyValues("corrosion.postgres.port=0").run(context -> {
            try (Connection connection = connect(context);
                    Statement statement = connection.createStatement()) {
                statement.execute("SELECT 1");
                context.close();

                assertThatThrownBy(() -> statement.execute("SELECT 1"))
                        .isInstanceOfSatisfying(PSQLException.class, e -> assertThat(e.getSQLState())
                                .isEqualTo("57P01"));
            }
        });
    }

    @Test
    void usersAreTokensOfHttpApi() {
        runner.withPropertyValues(
                        "corrosion.postgres.port=0",
                        "corrosion.http.tokens[0].name=dashboard",
                        "corrosion.http.tokens[0].token=" + TOKEN)
                .run(context -> {
                    assertThat(count(context, "user", "dashboard", "password", TOKEN))
                            .isZero();
                    assertThatThrownBy(() -> count(context, "user", "dashboard", "password", "x"))
                            .hasMessageContaining("wrong password");
                });
    }

    @Test
    void refusesInvalidProperties() {
        runner.withPropertyValues("corrosion.postgres.port=0", "corrosion.postgres.host=0.0.0.0")
                .run(context -> assertThat(context.getStartupFailure())
                        .rootCause()
                        .isInstanceOf(CorrosionException.class)
                        .hasMessageContaining("corrosion.http.tokens")
                        .hasMessageContaining("corrosion.postgres.host=127.0.0.1"));
        runner.withPropertyValues("corrosion.postgres.port=0", "corrosion.postgres.limits.max-message-size=8")
                .run(context -> assertThat(context.getStartupFailure()).hasStackTraceContaining("write 8MB"));
        runner.withPropertyValues("corrosion.postgres.port=0", "corrosion.postgres.limits.idle-timeout=30")
                .run(context -> assertThat(context.getStartupFailure())
                        .hasStackTraceContaining("corrosion.postgres.limits.idle-timeout must be from 100ms"));
        runner.withPropertyValues("corrosion.postgres.port=0", "corrosion.postgres.ssl.client-auth=need")
                .run(context -> assertThat(context.getStartupFailure())
                        .hasStackTraceContaining("client certificates require TLS"));
    }

    @Test
    void requiresTlsWithSslBundle() {
        Certificates certificates = new Certificates(directory);

        withBundle(certificates).run(context -> {
            String authority = certificates.authority().toString();
            assertThat(count(context, "sslmode", "verify-ca", "sslrootcert", authority))
                    .isZero();
            assertThatThrownBy(() -> count(context, "sslmode", "disable"))
                    .hasMessageContaining("the server requires TLS: connect with sslmode=require");
        });
    }

    @Test
    void acceptsOnlyClientsWithTrustedCertificate() throws IOException {
        Certificates certificates = new Certificates(directory.resolve("own"));
        Certificates others = new Certificates(directory.resolve("others"));
        String[] trusted = settings(certificates);
        String[] stranger = settings(others);

        withBundle(certificates)
                .withPropertyValues("corrosion.postgres.ssl.client-auth=need")
                .run(context -> {
                    assertThat(count(context, trusted)).isZero();
                    assertThatThrownBy(() -> count(context, stranger)).isInstanceOf(SQLException.class);
                    assertThatThrownBy(() -> count(context, "sslmode", "require"))
                            .isInstanceOf(SQLException.class);
                });
    }

    private static String[] settings(Certificates client) throws IOException {
        return new String[] {
            "sslmode", "require",
            "sslcert", client.certificate("client").toString(),
            "sslkey", client.binaryKey("client").toString()
        };
    }
}
