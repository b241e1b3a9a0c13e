package dev.corrosion.spring.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.Corrosion;
import dev.corrosion.spring.autoconfigure.CorrosionDataJdbcAutoConfiguration;
import java.nio.file.Path;
import java.util.List;
import javax.sql.DataSource;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.data.jdbc.autoconfigure.DataJdbcRepositoriesAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.data.annotation.Id;
import org.springframework.data.annotation.Version;
import org.springframework.data.jdbc.repository.config.EnableJdbcRepositories;
import org.springframework.data.relational.core.mapping.Table;
import org.springframework.data.relational.core.mapping.event.BeforeConvertCallback;
import org.springframework.data.repository.ListCrudRepository;
import org.springframework.data.repository.Repository;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Spring Data JDBC gets generated ids whole, and the start refuses an entity that cannot take them. */
@Tag("long")
@NullUnmarked
class DataJdbcIdsTests {

    private static Corrosion node;

    @Table("person")
    record Wide(@Id Long id, String name) {}

    @Table("person")
    record Narrow(@Id Integer id, String name) {}

    @Table("person")
    record OnlyRead(@Id int id, String name) {}

    @Table("person")
    record Versioned(@Id Integer id, @Version Long version) {}

    @Table("country")
    record Country(@Id int id) {}

    interface Wides extends ListCrudRepository<Wide, Long> {}

    interface Narrows extends ListCrudRepository<Narrow, Integer> {}

    interface OnlyReads extends Repository<OnlyRead, Integer> {}

    interface Versioneds extends ListCrudRepository<Versioned, Integer> {}

    interface Countries extends ListCrudRepository<Country, Integer> {}

    @Configuration(proxyBeanMethods = false)
    @EnableJdbcRepositories(considerNestedRepositories = true, basePackageClasses = DataJdbcIdsTests.class)
    static class Repositories {}

    @Configuration(proxyBeanMethods = false)
    static class AssignedIds {
        @Bean
        BeforeConvertCallback<Narrow> ids() {
            return entity -> new Narrow(7, entity.name());
        }
    }

    @BeforeAll
    static void start(@TempDir Path directory) {
        node = Nodes.open(directory, """
                CREATE TABLE person (id INTEGER PRIMARY KEY, name TEXT, version INTEGER);
                CREATE TABLE country (id INT PRIMARY KEY);""");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static ApplicationContextRunner application(DataSource source) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        DataSourceTransactionManagerAutoConfiguration.class,
                        JdbcTemplateAutoConfiguration.class,
                        DataJdbcRepositoriesAutoConfiguration.class,
                        CorrosionDataJdbcAutoConfiguration.class))
                .withBean(DataSource.class, () -> source)
                .withUserConfiguration(Repositories.class);
    }

    @Test
    void refusesANarrowIdThatOnlyTheNodeCanGive() {
        application(node.dataSource()).run(context -> assertThat(context)
                .getFailure()
                .hasMessageContainingAll("Narrow.id", "as Long")
                .message()
                .doesNotContain("OnlyRead", "Versioned", "Country"));
    }

    @Test
    void savesAllAndTruncatesNothing() {
        application(node.dataSource()).withUserConfiguration(AssignedIds.class).run(context -> {
            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
            jdbc.update("INSERT INTO person (id, name) VALUES (1 << 40, 'first')");

            List<Wide> saved = context.getBean(Wides.class).saveAll(List.of(new Wide(null, "x"), new Wide(null, "y")));
            assertThatThrownBy(() -> context.getBean(Versioneds.class).save(new Versioned(null, null)))
                    .hasStackTraceContaining("overflow");

            assertThat(jdbc.queryForList("SELECT id FROM person WHERE name IS NOT 'first' ORDER BY name", Long.class))
                    .containsExactly(saved.get(0).id(), saved.get(1).id());
            assertThat(context.getBean(Narrows.class)
                            .save(new Narrow(null, "z"))
                            .id())
                    .isEqualTo(7);
        });
    }

    @Test
    void leavesOtherDatabasesAlone() {
        application(new DriverManagerDataSource("jdbc:h2:mem:"))
                .run(context -> assertThat(context).hasNotFailed());
    }
}
