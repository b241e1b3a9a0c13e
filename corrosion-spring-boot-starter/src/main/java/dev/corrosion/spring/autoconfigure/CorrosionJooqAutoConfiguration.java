package dev.corrosion.spring.autoconfigure;

import dev.corrosion.Corrosion;
import dev.corrosion.Internal;
import dev.corrosion.jdbc.DataSources;
import dev.corrosion.spring.jooq.ValueBinding;
import org.jooq.DSLContext;
import org.jooq.ExecuteListenerProvider;
import org.jooq.SQLDialect;
import org.jooq.conf.FetchTriggerValuesAfterReturning;
import org.jooq.conf.Settings;
import org.jooq.conf.SettingsTools;
import org.jooq.impl.DefaultExecuteListenerProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.jooq.autoconfigure.DefaultConfigurationCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Auto-configuration of jOOQ, so that it binds values in the format in which the node stores them. */
@AutoConfiguration(
        after = CorrosionAutoConfiguration.class,
        beforeName = "org.springframework.boot.jooq.autoconfigure.JooqAutoConfiguration")
@ConditionalOnClass(DSLContext.class)
@ConditionalOnBean(Corrosion.class)
@Internal
public final class CorrosionJooqAutoConfiguration {

    @Bean
    ExecuteListenerProvider corrosionValueBinding() {
        return new DefaultExecuteListenerProvider(new ValueBinding());
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(DefaultConfigurationCustomizer.class)
    static class Defaults {

        private static final int MAX_PARAMETERS = 32_766;

        @Bean
        DefaultConfigurationCustomizer corrosionSettings() {
            return jooq -> {
                if (jooq.family() == SQLDialect.SQLITE && isNode(jooq.dsl())) {
                    // The settings may be a bean of the application.
                    jooq.set(completed(SettingsTools.clone(jooq.settings())));
                }
            };
        }

        private static boolean isNode(DSLContext jooq) {
            return DataSources.DRIVER_NAME.equals(
                    jooq.connectionResult(connection -> connection.getMetaData().getDriverName()));
        }

        private static Settings completed(Settings settings) {
            // From 999 parameters on, jOOQ would write the values into the SQL, where times have its own form.
            if (settings.getInlineThreshold() == null || settings.getInlineThreshold() <= 0) {
                settings.setInlineThreshold(MAX_PARAMETERS);
            }
            // In place of RETURNING, jOOQ would select the last rowid: one row of many, and another row after an
            // upsert.
            if (settings.getFetchTriggerValuesAfterReturning() != FetchTriggerValuesAfterReturning.ALWAYS) {
                settings.setFetchTriggerValuesAfterReturning(FetchTriggerValuesAfterReturning.NEVER);
            }
            return settings;
        }
    }
}
