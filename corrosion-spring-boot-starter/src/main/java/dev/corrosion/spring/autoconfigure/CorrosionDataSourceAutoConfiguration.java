package dev.corrosion.spring.autoconfigure;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Internal;
import dev.corrosion.spring.CorrosionJdbc;
import dev.corrosion.spring.autoconfigure.settings.CorrosionProperties;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcOperations;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.util.StringUtils;

/**
 * Auto-configuration of JDBC access to the node's database, depending on {@code corrosion.datasource.mode}: either as
 * the primary DataSource, which replaces the one of Spring Boot, or with additional beans beside another DataSource,
 * which Spring Boot ignores.
 */
@AutoConfiguration(
        after = CorrosionAutoConfiguration.class,
        beforeName = "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration")
@ConditionalOnBean(Corrosion.class)
@Internal
public final class CorrosionDataSourceAutoConfiguration {

    private static final String MODE = "corrosion.datasource.mode";
    private static final Pattern SQLITE_URL = Pattern.compile("jdbc:sqlite:(?:file:)?([^?]+).*");

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnProperty(name = MODE, havingValue = "primary")
    static class Primary {

        @Bean
        @ConditionalOnMissingBean(DataSource.class)
        DataSource dataSource(Corrosion corrosion, CorrosionProperties properties, Environment environment) {
            DataSource source = corrosion.dataSource(properties.datasource().options());
            Binder binder = Binder.get(environment);
            // A slice takes the place of the application's database on purpose.
            if (TestIsolation.find(binder).filter(TestIsolation::isSlice).isEmpty()) {
                refuseOtherDatabase(binder, corrosion);
            }
            return source;
        }

        private static void refuseOtherDatabase(Binder binder, Corrosion corrosion) {
            for (String property : List.of(
                    "spring.datasource.url", "spring.datasource.jndi-name", "spring.datasource.hikari.jdbc-url")) {
                String value = binder.bind(property, String.class).orElse("");
                if (StringUtils.hasText(value) && !isUrlOf(corrosion, value)) {
                    // Not the value, which may contain a password.
                    throw new CorrosionException(property + " names another database, but with " + MODE
                            + "=primary all JDBC and JPA would use the database of the node. To use both, set " + MODE
                            + "=secondary. To use only that of the node, remove " + property);
                }
            }
        }

        private static boolean isUrlOf(Corrosion corrosion, String url) {
            Matcher sqlite = SQLITE_URL.matcher(url);
            try {
                return sqlite.matches()
                        && Files.isSameFile(
                                Path.of(sqlite.group(1)), corrosion.status().database());
            } catch (IOException | InvalidPathException e) {
                return false;
            }
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnProperty(name = MODE, havingValue = "secondary")
    static class Secondary {

        @Bean
        @ConditionalOnMissingBean
        CorrosionJdbc corrosionJdbc(Corrosion corrosion, CorrosionProperties properties) {
            return new CorrosionJdbc(
                    corrosion.dataSource(properties.datasource().options()));
        }

        @Configuration(proxyBeanMethods = false)
        @ConditionalOnClass(JdbcOperations.class)
        static class Jdbc {

            @Bean(defaultCandidate = false)
            @Qualifier("corrosion") @ConditionalOnMissingBean(name = "corrosionTransactionManager")
            JdbcTransactionManager corrosionTransactionManager(CorrosionJdbc jdbc) {
                return new JdbcTransactionManager(jdbc.dataSource());
            }

            @Bean(defaultCandidate = false)
            @Qualifier("corrosion") @ConditionalOnMissingBean(name = "corrosionJdbcTemplate")
            JdbcTemplate corrosionJdbcTemplate(CorrosionJdbc jdbc) {
                return new JdbcTemplate(jdbc.dataSource());
            }

            @Bean(defaultCandidate = false)
            @Qualifier("corrosion") @ConditionalOnMissingBean(name = "corrosionJdbcClient")
            JdbcClient corrosionJdbcClient(@Qualifier("corrosion") JdbcTemplate template) {
                return JdbcClient.create(template);
            }
        }
    }
}
