package dev.corrosion.spring.oracle;

import dev.corrosion.Corrosion;
import dev.corrosion.spring.CorrosionSchema;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.autoconfigure.CorrosionAutoConfiguration;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.NullUnmarked;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcClientAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.persistence.autoconfigure.EntityScan;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.data.jdbc.core.JdbcAggregateTemplate;
import org.springframework.data.jdbc.repository.config.AbstractJdbcConfiguration;
import org.springframework.data.jdbc.repository.support.JdbcRepositoryFactory;
import org.springframework.data.jpa.repository.support.JpaRepositoryFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.support.TransactionTemplate;

/** The interfaces of an application to one database, which has the rows of {@link Things}. */
@NullUnmarked
final class Database {

    final EntityManager entities;
    final JdbcAggregateTemplate aggregates;
    final JdbcClient jdbc;
    final Finders.OfJpa jpaFinders;
    final Finders jdbcFinders;

    /** Null in the reference. */
    final CorrosionTemplate template;

    private final TransactionTemplate transactions;

    Database(ApplicationContext context, Things things) {
        entities = SharedEntityManagerCreator.createSharedEntityManager(context.getBean(EntityManagerFactory.class));
        aggregates = context.getBean(JdbcAggregateTemplate.class);
        jdbc = context.getBean(JdbcClient.class);
        template = context.getBeanProvider(CorrosionTemplate.class).getIfAvailable();
        transactions = context.getBean(TransactionTemplate.class);
        jpaFinders = new JpaRepositoryFactory(entities).getRepository(Finders.OfJpa.class);
        jdbcFinders = new JdbcRepositoryFactory(aggregates).getRepository(Finders.class);
        transactions.executeWithoutResult(status -> fill(things));
    }

    private void fill(Things things) {
        for (int id = 0; id < 4; id++) {
            Thing.Shelf shelf = new Thing.Shelf();
            shelf.id = id;
            shelf.title = "shelf " + id;
            shelf.tags.addAll(List.of("b", "a", "c").subList(0, id));
            shelf.stock.putAll(id % 2 == 0 ? Map.of("x", id, "y", 7) : Map.of());
            entities.persist(shelf);
        }
        for (int id = 0; id < Things.ROWS; id++) {
            Thing thing = things.row(id);
            thing.shelf = id == Things.ROWS - 1 ? null : entities.find(Thing.Shelf.class, id % 3);
            entities.persist(thing);
        }
    }

    /** Runs an action in a transaction that is rolled back. */
    Object trying(Supplier<Object> action) {
        return transactions.execute(status -> {
            status.setRollbackOnly();
            return action.get();
        });
    }

    static ApplicationContextRunner node(Path directory, Things things) {
        return application()
                .withConfiguration(AutoConfigurations.of(CorrosionAutoConfiguration.class))
                .withUserConfiguration(OfNode.class)
                .withBean(CorrosionSchema.class, () -> new CorrosionSchema("things", things.schema(true)))
                .withPropertyValues("corrosion.node.data-directory=" + directory, "corrosion.cluster.port=0");
    }

    /** @param tables the statements that create the tables, which last as long as the connection */
    static ApplicationContextRunner reference(String url, String tables) {
        String dialect = url.contains(":postgresql:") ? MendedPostgresDialect.class.getName() : "";
        return application()
                .withPropertyValues("spring.jpa.database-platform=" + dialect)
                .withBean(SingleConnectionDataSource.class, () -> {
                    SingleConnectionDataSource source = new SingleConnectionDataSource(url, true);
                    new JdbcTemplate(source).execute(tables);
                    return source;
                });
    }

    private static ApplicationContextRunner application() {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        TransactionAutoConfiguration.class,
                        JdbcTemplateAutoConfiguration.class,
                        JdbcClientAutoConfiguration.class,
                        HibernateJpaAutoConfiguration.class))
                .withUserConfiguration(Mappings.class)
                .withPropertyValues(
                        "spring.jpa.hibernate.ddl-auto=none", "spring.jpa.properties.hibernate.jdbc.log.errors=false");
    }

    @Configuration(proxyBeanMethods = false)
    @EntityScan(basePackageClasses = Thing.class)
    static class Mappings extends AbstractJdbcConfiguration {}

    @Configuration(proxyBeanMethods = false)
    static class OfNode {

        @Bean
        DataSource dataSource(Corrosion corrosion) {
            return corrosion.dataSource();
        }
    }
}
