package dev.corrosion.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Statement;
import io.r2dbc.postgresql.PostgresqlConnectionConfiguration;
import io.r2dbc.postgresql.PostgresqlConnectionFactory;
import io.r2dbc.postgresql.api.Notification;
import io.r2dbc.postgresql.api.PostgresqlConnection;
import io.r2dbc.postgresql.api.PostgresqlResult;
import io.r2dbc.spi.IsolationLevel;
import io.r2dbc.spi.R2dbcDataIntegrityViolationException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Tests the server with PostgreSQL's R2DBC driver. */
@NullUnmarked
class R2dbcTests {

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @TempDir
    static Path directory;

    private static TestNode node;
    private static PostgresqlConnectionFactory factory;

    @BeforeAll
    static void start() {
        node = TestNode.start(directory);
        factory = new PostgresqlConnectionFactory(PostgresqlConnectionConfiguration.builder()
                .host("127.0.0.1")
                .port(node.port())
                .database("node")
                .username("client")
                .build());
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @BeforeEach
    void clear() {
        node.corrosion.write(Statement.of("DELETE FROM todo"));
    }

    private static <T> List<T> with(Function<PostgresqlConnection, Flux<T>> work) {
        return Flux.usingWhen(factory.create(), work, PostgresqlConnection::close)
                .collectList()
                .block(PATIENCE);
    }

    @Test
    void writesAndReads() {
        List<Long> written = with(connection -> connection
                .createStatement("INSERT INTO todo (id, title, weight, done) VALUES ($1, $2, $3, $4)")
                .bind("$1", 1L)
                .bind("$2", "milk")
                .bind("$3", 1.5)
                .bind("$4", true)
                .add()
                .bind("$1", 2L)
                .bind("$2", "bread")
                .bindNull("$3", Double.class)
                .bind("$4", false)
                .execute()
                .flatMap(PostgresqlResult::getRowsUpdated));
        assertThat(written).containsExactly(1L, 1L);

        List<List<Object>> rows = with(connection -> connection
                .createStatement("SELECT id, title, weight, done FROM todo WHERE id >= $1 ORDER BY id")
                .bind("$1", 1)
                .fetchSize(1)
                .execute()
                .flatMap(result -> result.map((row, metadata) -> Arrays.asList(
                        row.get("id", Long.class),
                        row.get("title"),
                        row.get("weight"),
                        row.get("done", Boolean.class)))));
        assertThat(rows)
                .containsExactly(List.of(1L, "milk", 1.5, true), Arrays.<Object>asList(2L, "bread", null, false));
    }

    @Test
    void rollsBack() {
        List<Long> counts = with(connection -> connection
                .beginTransaction(IsolationLevel.READ_COMMITTED)
                .thenMany(connection
                        .createStatement("INSERT INTO todo (id, title) VALUES (1, 'milk')")
                        .execute()
                        .flatMap(PostgresqlResult::getRowsUpdated))
                .thenMany(connection
                        .createStatement("INSERT INTO todo (id, title) VALUES (1, 'twice')")
                        .execute()
                        .flatMap(PostgresqlResult::getRowsUpdated))
                .onErrorResume(
                        R2dbcDataIntegrityViolationException.class,
                        e -> connection.rollbackTransaction().then(Mono.empty()))
                .thenMany(connection
                        .createStatement("SELECT count(*) FROM todo")
                        .execute()
                        .flatMap(result -> result.map((row, metadata) -> row.get(0, Long.class)))));
        assertThat(counts).containsExactly(0L);
    }

    @Test
    void receivesChanges() {
        String query = "SELECT id, title FROM todo";
        List<Notification> received = with(connection -> connection
                .createStatement("LISTEN \"" + query + "\"")
                .execute()
                .flatMap(PostgresqlResult::getRowsUpdated)
                .thenMany(Flux.defer(() -> {
                    node.corrosion.write(Statement.of("INSERT INTO todo (id, title) VALUES (3, 'butter')"));
                    return connection.getNotifications().take(1);
                })));
        assertThat(received).singleElement().satisfies(notification -> {
            assertThat(notification.getName()).isEqualTo(query);
            assertThat(notification.getParameter()).contains("butter");
        });
    }
}
