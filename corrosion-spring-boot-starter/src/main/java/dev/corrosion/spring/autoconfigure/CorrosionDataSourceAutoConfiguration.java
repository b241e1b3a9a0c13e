package dev.corrosion.spring.autoconfigure;

import dev.corrosion.Corrosion;
import dev.corrosion.Internal;
import dev.corrosion.spring.CorrosionJdbc;
import dev.corrosion.spring.autoconfigure.settings.CorrosionProperties;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcOperations;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.support.JdbcTransactionManager;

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

    private static final Logger log = LoggerFactory.getLogger(CorrosionDataSourceAutoConfiguration.class);

    private static final String MODE = "corrosion.datasource.mode";

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnProperty(name = MODE, havingValue = "primary")
    static class Primary {

        @Bean
        @ConditionalOnMissingBean(DataSource.class)
        DataSource dataSource(Corrosion corrosion, CorrosionProperties properties, Environment environment) {
            if (environment.containsProperty("spring.datasource.url")) {
                log.warn(
                        "Ignoring spring.datasource.url because {}=primary; set it to secondary to use both databases",
                        MODE);
            }
            return corrosion.dataSource(properties.datasource().options());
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
