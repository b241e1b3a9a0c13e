package dev.corrosion.test.example;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.listener.OncePerCluster;
import dev.corrosion.test.TestCluster;
import dev.corrosion.test.autoconfigure.AutoConfigureCorrosion;
import dev.corrosion.test.autoconfigure.CorrosionTest;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.webflux.test.autoconfigure.WebFluxTest;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.web.reactive.server.WebTestClient;
import org.springframework.web.reactive.DispatcherHandler;

class SlicesTest {

    @Nested
    @WebFluxTest
    class OfTheWeb {

        @MockitoBean
        Stock stock;

        @Test
        void sliceStartsNoNode(@Autowired ApplicationContext context) {
            assertThat(context.getBeanNamesForType(Corrosion.class)).isEmpty();
            assertThat(context.getBeanNamesForType(TestCluster.class)).isEmpty();
        }
    }

    @Nested
    @WebFluxTest
    @AutoConfigureCorrosion
    @Import(Stock.class)
    class OfTheWebWithANode {

        @Test
        void sliceReadsReplicatedTables(@Autowired WebTestClient client, @Autowired Stock stock) {
            stock.put(new Stock.Entry("plums", 5, List.of())).block();
            client.get()
                    .uri("/stock/plums")
                    .exchange()
                    .expectStatus()
                    .isOk()
                    .expectBody()
                    .jsonPath("$.amount")
                    .isEqualTo(5);
        }
    }

    static class InitialStock implements CommandLineRunner {

        private final Stock stock;

        InitialStock(Stock stock) {
            this.stock = stock;
        }

        @Override
        @OncePerCluster("initial-stock")
        public void run(String... arguments) {
            stock.put(new Stock.Entry("figs", 3, List.of())).block();
        }
    }

    @Nested
    @CorrosionTest(nodes = 2)
    @Import({Stock.class, InitialStock.class})
    class WithAMigration {

        @Test
        void runnerHasRunAndDoesNotRunAgain(@Autowired CorrosionTemplate template, @Autowired InitialStock runner) {
            assertThat(template.corrosion()
                            .write(Statement.of("DELETE FROM stock"))
                            .rowsAffected())
                    .isOne();

            runner.run();

            assertThat(template.corrosion().query(Statement.of("SELECT 1 FROM stock")))
                    .isEmpty();
        }
    }

    @Nested
    @CorrosionTest(nodes = 2)
    @TestPropertySource(properties = {"corrosion.datasource.mode=primary", "spring.datasource.url=jdbc:h2:mem:other"})
    class OfTheTables {

        @Test
        void sliceExcludesOtherComponents(@Autowired ApplicationContext context, @Autowired TestCluster cluster) {
            assertThat(context.getBeanNamesForType(CorrosionTemplate.class)).hasSize(1);
            assertThat(context.getBeanNamesForType(Stock.class)).isEmpty();
            assertThat(context.getBeanNamesForType(StockController.class)).isEmpty();
            assertThat(context.getBeanNamesForType(DispatcherHandler.class)).isEmpty();
            assertThat(cluster.nodes()).hasSize(2);
        }

        @Test
        void sliceIgnoresTheUrlOfAnotherDatabase(@Autowired DataSource source) throws SQLException {
            try (Connection connection = source.getConnection()) {
                assertThat(connection.getMetaData().getDatabaseProductName()).isEqualTo("SQLite");
            }
        }
    }
}
