package dev.corrosion.spring.jdbc;

import dev.corrosion.Corrosion;
import dev.corrosion.DataSourceOptions;
import dev.corrosion.Statement;
import dev.corrosion.internal.ModuleSql;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.entity.Item;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullUnmarked;
import org.springframework.context.ApplicationContext;
import org.springframework.dao.support.DataAccessUtils;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.orm.jpa.EntityManagerFactoryUtils;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;

/** The beans and statements that {@link TransactionOracleTests} uses. */
@NullUnmarked
final class OracleNode {

    static final String SCHEMA = "CREATE TABLE t (id TEXT PRIMARY KEY, n INTEGER)";
    static final Duration TIMEOUT = Duration.ofHours(1);
    static final Statement INCREMENT = Statement.of("UPDATE t SET n = n + 1 WHERE id = 'sum'");
    static final String SUM = "SELECT n FROM t WHERE id = 'sum'";
    static final String COUNT = "SELECT n FROM t WHERE id = 'count'";

    final Corrosion corrosion;
    final CorrosionTemplate template;
    final JdbcClient jdbc;
    final PlatformTransactionManager manager;

    /** An effect outside the database, which other methods have while they hold the lock of the counter. */
    final AtomicInteger payments = new AtomicInteger();

    private final DelegatingDataSource source;

    OracleNode(ApplicationContext context) {
        source = context.getBean(DelegatingDataSource.class);
        corrosion = context.getBean(Corrosion.class);
        template = context.getBean(CorrosionTemplate.class);
        jdbc = context.getBean(JdbcClient.class);
        manager = context.getBean(PlatformTransactionManager.class);
    }

    static Statement row(String id) {
        return Statement.of("INSERT INTO t VALUES (?, 0)", id);
    }

    static Statement setCount(long count) {
        return Statement.of("UPDATE t SET n = ? WHERE id = 'count'", count);
    }

    void reset(Duration idleTimeout) {
        source.setTargetDataSource(
                corrosion.dataSource(DataSourceOptions.defaults().withIdleTimeout(idleTimeout)));
        corrosion.write(Statement.of("DELETE FROM t"), row("sum"), row("count"));
    }

    List<String> committed(String query) {
        return ModuleSql.query(corrosion, Statement.of(query)).stream()
                .map(row -> String.valueOf(row.get(0)))
                .toList();
    }

    /** Spring has no savepoints for JPA. */
    boolean hasSavepoints() {
        return !(manager instanceof JpaTransactionManager);
    }

    /** Stores a {@link #row} as a repository would. */
    void persist(Statement row) {
        if (!(manager instanceof JpaTransactionManager jpa)) {
            jdbc.sql(row.sql()).params(row.parameters()).update();
            return;
        }
        EntityManagerFactory factory = Objects.requireNonNull(jpa.getEntityManagerFactory());
        EntityManager entities = EntityManagerFactoryUtils.getTransactionalEntityManager(factory);
        try {
            entities.persist(new Item((String) row.parameters().get(0)));
            entities.flush();
        } catch (RuntimeException e) {
            throw DataAccessUtils.translateIfNecessary(e, jpa.getJpaDialect());
        }
    }
}
