package dev.corrosion.spring.internal;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Matches if a property of the deployment, such as a directory or a URL, is set and not {@code false}. After ahead-of-time
 * processing it takes effect at the start, whereas a changed property of {@code @ConditionalOnProperty} fails the start.
 */
@Documented
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Conditional(ConditionalOnSetting.IsSet.class)
public @interface ConditionalOnSetting {

    /** The name of the property. */
    String value();

    /** The condition of this annotation. */
    final class IsSet extends SpringBootCondition {

        @Override
        public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
            String name =
                    metadata.getAnnotations().get(ConditionalOnSetting.class).getString("value");
            boolean set = !context.getEnvironment().getProperty(name, "false").equalsIgnoreCase("false");
            return new ConditionOutcome(set, name + (set ? " is set" : " is not set"));
        }
    }
}
