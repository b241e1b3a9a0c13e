package dev.corrosion.spring.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.spring.CorrosionSchema;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.autoconfigure.CorrosionAutoConfiguration;
import dev.corrosion.spring.autoconfigure.CorrosionDataSourceAutoConfiguration;
import java.time.Duration;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.transaction.AfterTransaction;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import reactor.test.StepVerifier;

/** A test that Spring rolls back leaves only the writes that have not joined its transaction. */
@NullUnmarked
@Tag("medium")
@Transactional
@DirtiesContext
@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.NONE, properties = "corrosion.datasource.mode=primary")
class TransactionalTestTests {

    @Configuration(proxyBeanMethods = false)
    @Import(Audit.class)
    @ImportAutoConfiguration({
        CorrosionAutoConfiguration.class,
        CorrosionDataSourceAutoConfiguration.class,
        DataSourceTransactionManagerAutoConfiguration.class,
        TransactionAutoConfiguration.class
    })
    static class Application {

        @Bean
        CorrosionSchema schema() {
            return new CorrosionSchema("t", OracleNode.SCHEMA);
        }
    }

    static class Audit {

        @Autowired
        private CorrosionTemplate template;

        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void note(String id) {
            template.execute(OracleNode.row(id)).block();
        }
    }

    @Autowired
    private CorrosionTemplate template;

    @Autowired
    private Corrosion corrosion;

    @Autowired
    private Audit audit;

    @BeforeEach
    void insertFixture() {
        template.execute(OracleNode.row("fixture")).block();
    }

    @Test
    void writesInAllWays() {
        template.execute(OracleNode.row("timed")).block(Duration.ofHours(1));
        audit.note("kept 1");
        corrosion.write(OracleNode.row("of the bean"));
        TransactionFixture.onOtherThread(
                () -> template.execute(OracleNode.row("kept 2")).block());

        StepVerifier.create(template.query(String.class, "SELECT id FROM t ORDER BY id"))
                .expectNext("fixture", "kept 1", "kept 2", "of the bean", "timed")
                .verifyComplete();
    }

    @AfterTransaction
    void keepsOnlySeparateWrites() {
        assertThat(corrosion.query(Statement.of("SELECT id FROM t ORDER BY id")))
                .extracting(row -> row.getString("id"))
                .containsExactly("kept 1", "kept 2");
    }
}
