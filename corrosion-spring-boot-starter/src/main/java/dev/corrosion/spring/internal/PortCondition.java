package dev.corrosion.spring.internal;

import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Matches if the port of a server is set. As with the ports of Spring Boot, -1 disables the server. */
public abstract class PortCondition extends SpringBootCondition {

    private final String property;

    protected PortCondition(String property) {
        this.property = property;
    }

    @Override
    public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
        String port = context.getEnvironment().getProperty(property, "").strip();
        boolean set = !port.isEmpty() && !port.equals("-1") && !port.equalsIgnoreCase("false");
        return new ConditionOutcome(set, property + (set ? " is set" : " is not set"));
    }
}
