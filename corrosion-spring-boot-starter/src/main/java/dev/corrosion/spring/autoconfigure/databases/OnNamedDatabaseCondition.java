package dev.corrosion.spring.autoconfigure.databases;

import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Matches if the application has or holds a named database. */
public class OnNamedDatabaseCondition extends SpringBootCondition {

    boolean matches(DatabaseProperties properties) {
        return properties.isUsed();
    }

    @Override
    public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
        DatabaseProperties properties = DatabaseProperties.of(Binder.get(context.getEnvironment()));
        return new ConditionOutcome(matches(properties), properties.toString());
    }

    /** Matches if the tables of the application are in a named database. */
    public static final class Own extends OnNamedDatabaseCondition {

        @Override
        boolean matches(DatabaseProperties properties) {
            return properties.own() != null;
        }
    }
}
