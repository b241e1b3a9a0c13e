package dev.corrosion.spring.autoconfigure;

import dev.corrosion.Corrosion;
import dev.corrosion.Internal;
import dev.corrosion.spring.jooq.ValueBinding;
import org.jooq.DSLContext;
import org.jooq.ExecuteListenerProvider;
import org.jooq.SQLDialect;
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

    /** From 999 parameters on, jOOQ would write the values into the SQL, where times have its own form. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(DefaultConfigurationCustomizer.class)
    static class ManyParameters {

        private static final int MAX_PARAMETERS = 32_766;

        @Bean
        DefaultConfigurationCustomizer corrosionInlineThreshold() {
            return jooq -> {
                Integer own = jooq.settings().getInlineThreshold();
                if (jooq.family() == SQLDialect.SQLITE && (own == null || own <= 0)) {
                    // The settings may be a bean of the application.
                    jooq.set(SettingsTools.clone(jooq.settings()).withInlineThreshold(MAX_PARAMETERS));
                }
            };
        }
    }
}
