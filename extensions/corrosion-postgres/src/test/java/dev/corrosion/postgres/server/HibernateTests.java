package dev.corrosion.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.LockModeType;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;
import org.hibernate.cfg.JdbcSettings;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses dates and locks through Hibernate, with the dialect that it chooses for PostgreSQL. */
@NullUnmarked
@Tag("long")
class HibernateTests {

    private static final LocalDate DAY = LocalDate.of(2024, 6, 1);
    private static final Instant TIME = Instant.parse("2024-06-01T23:30:00.123456Z");

    private static TestNode node;
    private static SessionFactory sessions;

    @Entity(name = "Account")
    static class Account {
        @Id
        long id = 1;

        long visits;
        LocalDate opened = DAY;
        Instant seen = TIME;
    }

    @BeforeAll
    static void start(@TempDir Path directory) {
        node = new TestNode(directory, PostgresOptions.local(0), """
            CREATE TABLE account (id INTEGER NOT NULL PRIMARY KEY, visits INTEGER, opened DATE, seen TIMESTAMPTZ);
            """);
        sessions = new Configuration()
                .addAnnotatedClass(Account.class)
                .setProperty(JdbcSettings.JAKARTA_JDBC_URL, node.url())
                .setProperty(JdbcSettings.JAKARTA_JDBC_USER, "test")
                .buildSessionFactory();
    }

    @AfterAll
    static void stop() {
        sessions.close();
        node.close();
    }

    @BeforeEach
    void openAccount() {
        sessions.inTransaction(session -> {
            session.createMutationQuery("delete from Account").executeUpdate();
            session.persist(new Account());
        });
    }

    private static Account account() {
        return sessions.fromTransaction(session -> session.find(Account.class, 1L));
    }

    @Test
    void savesAndFindsDates() throws SQLException {
        Account found = sessions.fromTransaction(
                session -> session.createQuery("from Account where opened = :day and seen = :time", Account.class)
                        .setParameter("day", DAY)
                        .setParameter("time", TIME)
                        .getSingleResult());

        assertThat(found.opened).isEqualTo(DAY);
        assertThat(found.seen).isEqualTo(TIME);
        try (Connection local = node.corrosion.dataSource().getConnection();
                Statement statement = local.createStatement();
                ResultSet stored = statement.executeQuery("SELECT opened || ' ' || seen FROM account")) {
            assertThat(stored.next()).isTrue();
            assertThat(stored.getString(1)).isEqualTo("2024-06-01 2024-06-01T23:30:00.123456000Z");
        }
    }

    @Test
    void pessimisticLockLosesNoIncrement() throws Exception {
        Callable<Void> increments = () -> {
            for (int i = 0; i < 50; i++) {
                sessions.inTransaction(
                        session -> session.find(Account.class, 1L, LockModeType.PESSIMISTIC_WRITE).visits++);
            }
            return null;
        };
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try {
            for (Future<Void> thread : threads.invokeAll(Collections.nCopies(4, increments))) {
                thread.get();
            }
        } finally {
            threads.shutdown();
        }

        assertThat(account().visits).isEqualTo(200);
    }

    @Test
    void rollbackTakesBackWhatWasFlushed() {
        try (Session session = sessions.openSession()) {
            session.beginTransaction();
            session.find(Account.class, 1L).visits = 7;
            session.flush();
            session.getTransaction().rollback();
        }

        assertThat(account().visits).isZero();
    }
}
