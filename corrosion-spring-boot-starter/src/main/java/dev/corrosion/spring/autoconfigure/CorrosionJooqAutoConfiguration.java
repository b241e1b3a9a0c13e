package dev.corrosion.spring.autoconfigure;

import dev.corrosion.Corrosion;
import dev.corrosion.Internal;
import dev.corrosion.spring.jooq.ValueBinding;
import org.jooq.DSLContext;
import org.jooq.ExecuteListenerProvider;
import org.jooq.impl.DefaultExecuteListenerProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;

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
}
