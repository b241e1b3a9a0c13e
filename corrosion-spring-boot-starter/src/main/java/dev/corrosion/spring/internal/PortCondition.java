package dev.corrosion.spring.internal;

import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Matches if the port of a server is set. As with the ports of Spring Boot, -1 disables the server. */
public abstract class PortCondition implements Condition {

    private final String property;

    protected PortCondition(String property) {
        this.property = property;
    }

    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
        String port = context.getEnvironment().getProperty(property, "").strip();
        return !port.isEmpty() && !port.equals("-1") && !port.equalsIgnoreCase("false");
    }
}
