package dev.corrosion.spring.jpa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.Corrosion;
import dev.corrosion.spring.CorrosionSchema;
import dev.corrosion.spring.autoconfigure.CorrosionAutoConfiguration;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.Inheritance;
import jakarta.persistence.InheritanceType;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.LockModeType;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TimeZone;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.hibernate.Session;
import org.hibernate.annotations.CurrentTimestamp;
import org.hibernate.boot.registry.StandardServiceRegistry;
import org.hibernate.boot.registry.StandardServiceRegistryBuilder;
import org.hibernate.community.dialect.SQLiteDialect;
import org.hibernate.dialect.Dialect;
import org.hibernate.dialect.H2Dialect;
import org.hibernate.engine.jdbc.spi.JdbcServices;
import org.hibernate.resource.jdbc.spi.StatementInspector;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernatePropertiesCustomizer;
import org.springframework.boot.persistence.autoconfigure.EntityScan;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests what the oracle cannot compare: the choice of the dialect, the present, rows in old forms, and indexes. */
@Tag("long")
@NullUnmarked
class DialectTests {

    private static final List<String> STATEMENTS = new ArrayList<>();

    private static AnnotationConfigApplicationContext context;
    private static EntityManager entities;
    private static JdbcTemplate jdbc;

    @Entity(name = "Ticket")
    @Inheritance(strategy = InheritanceType.JOINED)
    static class Ticket {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        Long id;

        Instant expires;
        LocalDateTime booked;
        Duration lasts;
        Long owner;
        Long payer;
        BigDecimal balance;

        @jakarta.persistence.Column(columnDefinition = "TEXT")
        BigDecimal total;

        @CurrentTimestamp
        Instant changed;
    }

    @Entity(name = "Pass")
    static class Pass extends Ticket {
        int rides;

        @ManyToOne
        @JoinColumn(name = "earlier")
        Pass earlier;

        @OneToMany(mappedBy = "earlier")
        List<Pass> later = new ArrayList<>();
    }

    @Entity(name = "Bin")
    static class Bin {
        @Id
        Long id;

        int pieces;

        @ManyToOne
        @JoinColumn(name = "outer_bin")
        Bin outerBin;
    }

    @Configuration(proxyBeanMethods = false)
    @EntityScan(basePackageClasses = DialectTests.class)
    @ImportAutoConfiguration({
        CorrosionAutoConfiguration.class,
        TransactionAutoConfiguration.class,
        HibernateJpaAutoConfiguration.class
    })
    static class Application {

        @Bean
        DataSource dataSource(Corrosion corrosion) {
            return corrosion.dataSource();
        }

        @Bean
        CorrosionSchema tickets() {
            return new CorrosionSchema("tickets", """
                    CREATE TABLE person (id INTEGER PRIMARY KEY);
                    CREATE TABLE bin (id INTEGER PRIMARY KEY, pieces INTEGER, outer_bin BIGINT);
                    CREATE TABLE ticket (
                        id INTEGER PRIMARY KEY, expires TIMESTAMP, booked TIMESTAMP, lasts NUMERIC, total TEXT,
                        changed TIMESTAMP, balance NUMERIC(10, 2), owner BIGINT REFERENCES person,
                        payer BIGINT REFERENCES person DEFERRABLE INITIALLY DEFERRED);
                    CREATE INDEX ticket_expires ON ticket (expires);
                    CREATE INDEX ticket_booked ON ticket (booked);
                    CREATE TABLE pass (id INTEGER PRIMARY KEY, rides INTEGER, earlier BIGINT);""");
        }

        @Bean
        HibernatePropertiesCustomizer statements() {
            return settings ->
                    settings.put("hibernate.session_factory.statement_inspector", (StatementInspector) sql -> {
                        STATEMENTS.add(sql);
                        return sql;
                    });
        }
    }

    /** A dialect of the application. */
    public static final class Own extends SQLiteDialect {}

    @BeforeAll
    static void start(@TempDir Path directory) {
        context = new AnnotationConfigApplicationContext();
        TestPropertyValues.of(
                        "corrosion.node.data-directory=" + directory,
                        "corrosion.cluster.port=0",
                        "spring.jpa.hibernate.ddl-auto=none",
                        "spring.jpa.database-platform=" + SQLiteDialect.class.getName())
                .applyTo(context);
        context.register(Application.class);
        context.refresh();
        entities = SharedEntityManagerCreator.createSharedEntityManager(context.getBean(EntityManagerFactory.class));
        jdbc = new JdbcTemplate(context.getBean(DataSource.class));
    }

    @AfterAll
    static void stop() {
        context.close();
    }

    @BeforeEach
    void clear() {
        jdbc.update("DELETE FROM pass");
        jdbc.update("DELETE FROM ticket");
    }

    private static void inTransaction(Runnable work) {
        context.getBean(TransactionTemplate.class).executeWithoutResult(status -> work.run());
    }

    private static List<Long> ids(String condition) {
        return entities.createQuery("select id from Ticket where " + condition + " order by id", Long.class)
                .getResultList();
    }

    private static Dialect dialect(DataSource source, Object setting) {
        try (StandardServiceRegistry services = new StandardServiceRegistryBuilder()
                .applySettings(Map.of("hibernate.connection.datasource", source, "hibernate.dialect", setting))
                .build()) {
            return services.requireService(JdbcServices.class).getDialect();
        }
    }

    @Test
    void replacesOnlyTheCommunityDialectOfANode() {
        DataSource node = context.getBean(DataSource.class);

        assertThat(List.of("", "SQLite", SQLiteDialect.class.getName(), SQLiteDialect.class))
                .allSatisfy(setting -> assertThat(dialect(node, setting)).isInstanceOf(CorrosionDialect.class));
        assertThat(dialect(node, Own.class.getName())).isInstanceOf(Own.class);
        assertThat(dialect(new DriverManagerDataSource("jdbc:h2:mem:"), "")).isInstanceOf(H2Dialect.class);
        assertThat(dialect(new DriverManagerDataSource("jdbc:sqlite::memory:"), ""))
                .isInstanceOf(SQLiteDialect.class);
    }

    @Test
    void comparesWithThePresentInTheZoneOfTheJvm() {
        TimeZone before = TimeZone.getDefault();
        TimeZone.setDefault(TimeZone.getTimeZone("Asia/Kathmandu"));
        try {
            for (int id : List.of(-1, 1)) {
                Instant time = Instant.now().plus(Duration.ofMinutes(30L * id));
                jdbc.update(
                        "INSERT INTO ticket (id, expires, booked) VALUES (?, ?, ?)",
                        id,
                        time,
                        LocalDateTime.ofInstant(time, ZoneId.systemDefault()));
            }
            for (String now : List.of("current_timestamp", "instant", "local datetime", "offset datetime")) {
                assertThat(ids("expires > " + now)).as(now).containsExactly(1L);
                assertThat(ids("booked < " + now)).as(now).containsExactly(-1L);
            }
            inTransaction(
                    () -> entities.createQuery("update Ticket set booked = current_timestamp, expires = local datetime")
                            .executeUpdate());
            assertThat(ids("abs((expires - instant) by minute) < 9 and abs((booked - local datetime) by minute) < 9"))
                    .hasSize(2);
        } finally {
            TimeZone.setDefault(before);
        }
    }

    @Test
    void calculatesWithRowsInOldForms() {
        jdbc.update("""
                INSERT INTO ticket (id, expires, booked, lasts) VALUES
                    (1, '2026-07-01T10:00+02:00', '2026-07-01T09:30', 'PT1H'),
                    (2, '2026-07-01T08:30:00Z', '2026-07-01T09:30:00.200', 'PT9S')""");

        assertThat(ids("expires > offset datetime 2026-07-01 08:00:00+00:00 + 1 minute"))
                .containsExactly(2L);
        assertThat(ids("expires + 30 minute = offset datetime 2026-07-01 08:30:00+00:00"))
                .containsExactly(1L);
        assertThat(ids("booked = datetime 2026-07-01 09:30:00")).containsExactly(1L);
        assertThat(ids("booked = datetime 2026-06-30 09:30:00 + 1 day")).containsExactly(1L);
        assertThat(ids("booked = trunc(booked, minute)")).containsExactly(1L);
        assertThat(ids("booked + 1 day > booked and expires + 1 minute > expires"))
                .containsExactly(1L, 2L);
        assertThat(ids("booked between datetime 2026-07-01 09:29:00 + 1 minute and local datetime + 900 year"))
                .containsExactly(1L, 2L);
        assertThat(ids("lasts > 5 minute")).containsExactly(1L);
        assertThat(ids("lasts between 1 second and 1 minute")).containsExactly(2L);
    }

    @Test
    void searchesTheIndexOfATime() {
        for (String column : List.of("expires", "booked")) {
            for (String test :
                    List.of("< current_timestamp", ">= local datetime - 1 day", "between current_date and instant")) {
                entities.createQuery("select owner from Ticket where " + column + " " + test, Long.class)
                        .getResultList();

                assertThat(jdbc.query(
                                "EXPLAIN QUERY PLAN " + STATEMENTS.get(STATEMENTS.size() - 1),
                                (row, n) -> row.getString("detail")))
                        .as(test)
                        .anyMatch(step -> step.matches("SEARCH .* ticket_" + column + " .*"));
            }
        }
    }

    @Test
    void loadsOnlyThePageOfAFetchJoin() {
        jdbc.update("INSERT INTO ticket (id) VALUES (1), (2), (3), (4), (5), (6)");
        jdbc.update(
                "INSERT INTO pass VALUES (1, 0, NULL), (2, 0, NULL), (3, 0, NULL), (4, 0, NULL), (5, 0, 2), (6, 0, 2)");
        inTransaction(() -> {
            List<Pass> page = entities.createQuery("from Pass p left join fetch p.later order by p.id", Pass.class)
                    .setFirstResult(1)
                    .setMaxResults(2)
                    .getResultList();

            assertThat(page)
                    .extracting(pass -> pass.id + " " + pass.later.size())
                    .containsExactly("2 2", "3 0");
            assertThat(entities.unwrap(Session.class).getStatistics().getEntityCount())
                    .isEqualTo(4);
        });
    }

    @Test
    void leastAndGreatestSkipNull() {
        jdbc.update("INSERT INTO ticket (id, owner, expires) VALUES (1, NULL, NULL), (2, NULL, ?)", Instant.EPOCH);
        String nested = "id";
        for (int i = 0; i < 12; i++) {
            nested = "least(greatest(owner, " + nested + "), 9)";
        }

        assertThat(ids(nested + " = id and least(owner, payer) is null")).containsExactly(1L, 2L);
        assertThat(STATEMENTS.get(STATEMENTS.size() - 1)).hasSizeLessThan(2000);
        assertThat(ids("greatest(expires, changed) < instant")).containsExactly(2L);
        assertThat(entities.createQuery("select greatest(sum(owner), count(*), 1) from Ticket", Long.class)
                        .getSingleResult())
                .isEqualTo(2);
    }

    @Test
    void dividesADecimalInATextColumn() {
        jdbc.update("INSERT INTO ticket (id, total) VALUES (1, '10')");

        assertThat(ids("total / 4 = 2.5")).containsExactly(1L);
    }

    @Test
    void generatesKeysAndUpdatesJoinedEntities() {
        Pass pass = new Pass();
        inTransaction(() -> entities.persist(pass));
        inTransaction(() -> {
            assertThat(entities.createQuery("update Pass set rides = rides + 2, lasts = 1 hour")
                            .executeUpdate())
                    .isEqualTo(1);
            Pass found = entities.find(Pass.class, pass.id, LockModeType.PESSIMISTIC_WRITE);
            assertThat(List.of(found.rides, found.lasts)).containsExactly(2, Duration.ofHours(1));
            assertThat(Duration.between(found.changed, Instant.now()).abs()).isLessThan(Duration.ofMinutes(9));
            entities.createQuery("delete from Ticket where lasts > 1 minute").executeUpdate();
        });

        assertThat(jdbc.queryForList("SELECT id FROM pass UNION SELECT id FROM ticket"))
                .isEmpty();
    }

    @Test
    void writesAnAdditionAsAnIncrement() {
        for (String update : List.of(
                "update Pass p set p.rides = p.rides + :n",
                "update Pass set rides = coalesce(rides, 0) - :n",
                "update Bin b set b.pieces = b.pieces - :n where b.outerBin.pieces = 5 or b.outerBin.pieces = 6",
                "update Ticket t set t.balance = t.balance + :n * 0.5BD",
                "update Ticket set balance = coalesce(balance, 0) - :n")) {
            clear();
            jdbc.update("INSERT INTO ticket (id, balance) VALUES (1, 2.5)");
            jdbc.update("INSERT INTO pass VALUES (1, 10, NULL)");
            jdbc.update("REPLACE INTO bin VALUES (1, 5, NULL), (2, 10, 1)");

            inTransaction(
                    () -> entities.createQuery(update).setParameter("n", 3).executeUpdate());

            // Only the timestamp of an incremented cell has a base.
            assertThat(jdbc.queryForList("SELECT cid FROM corrosion_changes WHERE ts LIKE '%/+%'"))
                    .as(update)
                    .hasSize(1);
        }
    }

    @Test
    void updatesJoinedEntitiesFromAnAssociationOnlyWithASubquery() {
        jdbc.update("INSERT INTO ticket (id) VALUES (1), (2), (3)");
        jdbc.update("INSERT INTO pass VALUES (1, 10, NULL), (2, 20, 1), (3, 30, 2)");
        Consumer<String> update = value ->
                inTransaction(() -> entities.createQuery("update Pass p set p.rides = " + value + " where p.id > 1")
                        .executeUpdate());

        for (String value : List.of("p.earlier.rides + 1", "p.owner")) {
            assertThatThrownBy(() -> update.accept(value)).hasMessageContaining("write a subquery");
        }
        update.accept("(select o.earlier.rides + 1 from Pass o where o.id = p.id)");

        assertThat(jdbc.queryForList("SELECT rides FROM pass ORDER BY id", Integer.class))
                .containsExactly(10, 11, 21);
    }

    @Test
    void translatesAViolatedForeignKeyAlsoAtTheCommit() {
        for (boolean deferred : List.of(false, true)) {
            assertThatThrownBy(() -> inTransaction(() -> {
                        Ticket ticket = new Ticket();
                        entities.persist(ticket);
                        ticket.owner = deferred ? null : 7L;
                        ticket.payer = deferred ? 7L : null;
                    }))
                    .isInstanceOf(DataIntegrityViolationException.class);
        }
    }
}
