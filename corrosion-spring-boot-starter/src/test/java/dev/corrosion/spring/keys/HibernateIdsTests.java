package dev.corrosion.spring.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.spring.keys.Entities.Animal;
import dev.corrosion.spring.keys.Entities.Cat;
import dev.corrosion.spring.keys.Entities.Country;
import dev.corrosion.spring.keys.Entities.Customer;
import dev.corrosion.spring.keys.Entities.Invoice;
import dev.corrosion.spring.keys.Entities.Item;
import dev.corrosion.spring.keys.Entities.Line;
import dev.corrosion.spring.keys.Entities.Own;
import dev.corrosion.spring.keys.Entities.Revision;
import dev.corrosion.spring.keys.Entities.Token;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;
import org.hibernate.cfg.JdbcSettings;
import org.hibernate.cfg.SchemaToolingSettings;
import org.hibernate.community.dialect.SQLiteDialect;
import org.hibernate.envers.AuditReader;
import org.hibernate.envers.AuditReaderFactory;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The ids that Hibernate generates are right on two nodes, or are refused at the start. */
@Tag("medium")
@NullUnmarked
class HibernateIdsTests {

    private static final String SCHEMA = """
            CREATE TABLE customer (id INTEGER PRIMARY KEY, name TEXT);
            CREATE TABLE customer_seq (id INTEGER PRIMARY KEY, next_val BIGINT);
            CREATE TABLE invoice (id BIGINT PRIMARY KEY);
            CREATE TABLE cat (id BIGINT PRIMARY KEY);
            CREATE TABLE line (shop TEXT, number BIGINT, PRIMARY KEY (shop, number));
            CREATE TABLE token (id TEXT PRIMARY KEY);
            CREATE TABLE country (id INTEGER PRIMARY KEY);
            CREATE TABLE own (id INTEGER PRIMARY KEY);
            CREATE TABLE item (id TEXT PRIMARY KEY, price INTEGER);
            CREATE TABLE revinfo (rev INTEGER PRIMARY KEY, revtstmp BIGINT);
            CREATE TABLE item_aud (id TEXT, rev INTEGER, revtype INTEGER, price INTEGER, PRIMARY KEY (id, rev));""";

    private static final Class<?>[] ACCEPTED = {
        Customer.class,
        Invoice.class,
        Animal.class,
        Cat.class,
        Line.class,
        Token.class,
        Country.class,
        Own.class,
        Item.class,
        Revision.class
    };

    private static List<Corrosion> nodes;
    private static List<SessionFactory> instances;

    @BeforeAll
    static void start(@TempDir Path one, @TempDir Path other) {
        Corrosion first = Nodes.open(one, SCHEMA);
        jdbc(first).update("INSERT INTO customer VALUES (1, 'old'), (2, 'old'), (3, 'old')");
        jdbc(first).update("INSERT INTO customer_seq VALUES (1, 101)");
        nodes = List.of(first, Nodes.join(other, SCHEMA, first));
        awaitRows("customer", 3);
        instances = nodes.stream()
                .map(node -> start(node.dataSource(), Map.of(), ACCEPTED))
                .toList();
    }

    @AfterAll
    static void stop() {
        instances.forEach(SessionFactory::close);
        nodes.forEach(Corrosion::close);
    }

    private static SessionFactory start(DataSource source, Map<String, Object> settings, Class<?>... entities) {
        Configuration configuration = new Configuration().addAnnotatedClasses(entities);
        configuration.getProperties().putAll(settings);
        configuration.getProperties().put(JdbcSettings.JAKARTA_NON_JTA_DATASOURCE, source);
        return configuration.buildSessionFactory();
    }

    private static void startAndStop(Map<String, Object> settings, Class<?>... entities) {
        start(nodes.get(0).dataSource(), settings, entities).close();
    }

    private static JdbcTemplate jdbc(Corrosion node) {
        return new JdbcTemplate(node.dataSource());
    }

    private static void awaitRows(String table, int count) {
        for (Corrosion node : nodes) {
            await().until(() -> jdbc(node).queryForObject("SELECT count(*) FROM " + table, Integer.class) == count);
        }
    }

    private static <T> T save(T entity) {
        instances.get(0).inTransaction(session -> session.persist(entity));
        return entity;
    }

    @Test
    void plainGeneratedValueKeepsTheRowsOfBothNodesAndTheOldOnes() {
        Customer one = new Customer();
        Customer other = new Customer();

        // Neither node has the transaction of the other when it chooses the id.
        instances.get(0).inTransaction(first -> {
            first.persist(one);
            first.flush();
            instances.get(1).inTransaction(second -> second.persist(other));
        });

        assertThat(List.of(one.id, other.id)).doesNotHaveDuplicates().allMatch(id -> id > Integer.MAX_VALUE);
        awaitRows("customer", 5);
        try (Session session = instances.get(1).openSession()) {
            assertThat(session.find(Customer.class, 3L).name).isEqualTo("old");
        }
    }

    @Test
    void plainGeneratedValueWorksWithBigintInheritanceAndCompositeKeys() {
        assertThat(save(new Line()).number).isGreaterThan(Integer.MAX_VALUE);
        assertThat(jdbc(nodes.get(0))
                        .queryForList(
                                "SELECT id FROM invoice WHERE id = ?",
                                save(new Invoice()).getId()))
                .hasSize(1);
        assertThat(jdbc(nodes.get(0))
                        .queryForList(
                                "SELECT id FROM cat WHERE id = ?",
                                save(new Cat()).getId()))
                .hasSize(1);
    }

    @Test
    void entityHasItsIdOutsideOfATransaction() {
        try (Session session = instances.get(0).openSession()) {
            Invoice invoice = new Invoice();
            session.persist(invoice);
            assertThat(invoice.getId()).isNotNull();

            session.beginTransaction().commit();

            assertThat(jdbc(nodes.get(0)).queryForList("SELECT id FROM invoice", Long.class))
                    .contains(invoice.getId());
        }
    }

    @Test
    void entityKeepsItsIdWhileItsTransactionIsSuspended() {
        Invoice outer = new Invoice();
        Invoice inner = new Invoice();

        instances.get(0).inTransaction(session -> {
            session.persist(outer);
            session.flush();
            save(inner);
        });

        assertThat(jdbc(nodes.get(0)).queryForList("SELECT id FROM invoice ORDER BY id", Long.class))
                .containsSequence(outer.getId(), inner.getId());
    }

    @Test
    void readOnlyTransactionGetsNoId() {
        assertThatThrownBy(() -> instances.get(0).inTransaction(session -> {
                    session.doWork(connection -> connection.setReadOnly(true));
                    session.persist(new Invoice());
                }))
                .hasMessageContaining("read-only transaction");
    }

    @Test
    @Tag("long")
    void validationAsksForNoTableOfASequence() {
        startAndStop(Map.of(SchemaToolingSettings.HBM2DDL_AUTO, "validate"), Invoice.class);
    }

    @Test
    void otherIdsStayAsTheyAre() {
        assertThat(save(new Token()).id).isNotNull();
        assertThat(save(new Country()).id).isEqualTo(276);
        assertThat(save(new Own()).id).isEqualTo(7);
    }

    @Test
    void enversKeepsTheOrderOfRevisionsOnBothNodes() {
        for (int price = 1; price <= 6; price++) {
            Item item = new Item();
            item.price = price;
            instances.get(price % 2).inTransaction(session -> session.merge(item));
            awaitRows("item_aud", price);
        }

        try (Session session = instances.get(0).openSession()) {
            AuditReader audit = AuditReaderFactory.get(session);
            assertThat(audit.getRevisions(Item.class, "tea"))
                    .map(revision -> audit.find(Item.class, "tea", revision).price)
                    .isEqualTo(IntStream.rangeClosed(1, 6).boxed().toList());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("long")
    void refusesTheRevisionEntityOfEnvers(boolean nativeId) {
        assertThatThrownBy(() -> startAndStop(
                        Map.of("org.hibernate.envers.use_revision_entity_with_native_id", "" + nativeId), Item.class))
                .hasMessageContaining("@RevisionEntity")
                .hasMessageContaining("@RevisionNumber long");
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                Entities.ByTable.class,
                Entities.BySequence.class,
                Entities.ByName.class,
                Entities.ByIncrement.class,
                Entities.ByGeneratorOfClass.class,
                Entities.ByGeneratorOfField.class,
                Entities.ByPart.class
            })
    @Tag("long")
    void refusesWhatCountsInATable(Class<?> entity) {
        assertThatThrownBy(() -> startAndStop(Map.of(), entity))
                .hasMessageContaining(entity.getName() + ".id counts in a table")
                .hasMessageContaining("@Id @GeneratedValue Long id");
    }

    @Test
    @Tag("long")
    void refusesTheCountedIdsOfACollection() {
        assertThatThrownBy(() -> startAndStop(Map.of(), Entities.WithBag.class))
                .hasMessageContaining("WithBag.tags counts in a table");
    }

    @Test
    void namesAllNarrowIdsAtOnce() {
        Class<?>[] entities = {
            Entities.NarrowIdentity.class,
            Entities.NarrowPlain.class,
            Entities.NarrowNative.class,
            Entities.NarrowInherited.class
        };

        assertThatThrownBy(() -> startAndStop(Map.of(), entities))
                .hasMessageContainingAll(
                        "NarrowIdentity.id", "NarrowPlain.id", "NarrowNative.id", "NarrowInherited.id", "as Long");
    }

    @Test
    void recognizesTheNodeWithoutMetadata() {
        Map<String, Object> settings = Map.of(
                JdbcSettings.ALLOW_METADATA_ON_BOOT, "false", JdbcSettings.DIALECT, SQLiteDialect.class.getName());

        assertThatThrownBy(() -> startAndStop(settings, Entities.ByTable.class))
                .hasMessageContaining("counts in a table");
    }

    @Test
    @Tag("long")
    void leavesOtherDatabasesAlone() {
        DataSource other = new DriverManagerDataSource("jdbc:h2:mem:ids;DB_CLOSE_DELAY=-1");
        Map<String, Object> settings = Map.of(SchemaToolingSettings.HBM2DDL_AUTO, "create-drop");
        Customer customer = new Customer();

        try (SessionFactory sessions =
                start(other, settings, Customer.class, Entities.ByTable.class, Entities.NarrowIdentity.class)) {
            sessions.inTransaction(session -> session.persist(customer));
        }

        assertThat(customer.id).isOne();
    }
}
