package dev.corrosion.spring.autoconfigure;

import org.springframework.boot.autoconfigure.condition.ConditionMessage;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Condition of {@link ConditionalOnLocalNode}. */
final class OnLocalNodeCondition extends SpringBootCondition {

    private static final String PROPERTY = "corrosion.agent";

    /** Returns whether the application is configured to use an agent. */
    static boolean usesAgent(Environment environment) {
        return TestIsolation.of(environment).filter(TestIsolation::isInMemory).isEmpty()
                && EarlyAgent.isUsed(Binder.get(environment));
    }

    @Override
    public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
        ConditionMessage.Builder message = ConditionMessage.forCondition(ConditionalOnLocalNode.class);
        return usesAgent(context.getEnvironment())
                ? ConditionOutcome.noMatch(message.because(PROPERTY + " is set"))
                : ConditionOutcome.match(message.because(PROPERTY + " is not set"));
    }
}
