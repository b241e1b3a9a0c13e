package dev.corrosion.spring.autoconfigure;

import dev.corrosion.Internal;
import dev.corrosion.internal.OpeningException;
import dev.corrosion.spring.autoconfigure.settings.TrainingRun;
import org.springframework.boot.autoconfigure.condition.ConditionMessage;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.ClassUtils;

/** Condition of {@link ConditionalOnLocalNode}. */
@Internal
public final class OnLocalNodeCondition extends SpringBootCondition {

    private static final String PROPERTY = "corrosion.agent";

    /** Returns whether the application uses an agent. The build of an image does not know the address of the agent yet. */
    public static boolean usesAgent(Environment environment) {
        return TestIsolation.of(environment).filter(TestIsolation::isInMemory).isEmpty()
                && (EarlyAgent.isUsed(Binder.get(environment)) || (TrainingRun.isActive() && !canRunNode()));
    }

    private static boolean canRunNode() {
        return ClassUtils.isPresent("dev.corrosion.node.NodeProvider", OnLocalNodeCondition.class.getClassLoader());
    }

    /** Requires the implementation of a node, which the starter for clients does not bring. */
    static void requireNode() {
        if (!canRunNode()) {
            throw new OpeningException(
                    OpeningException.Reason.NO_CORE,
                    "This application cannot run a node, because corrosion-core is not on its class"
                            + " path. Set " + PROPERTY
                            + " to the URL of an agent, such as http://127.0.0.1:8788. Tests get a private"
                            + " node instead: add corrosion-spring-boot-starter-test with the scope test");
        }
    }

    @Override
    public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
        ConditionMessage.Builder message = ConditionMessage.forCondition(ConditionalOnLocalNode.class);
        return usesAgent(context.getEnvironment())
                ? ConditionOutcome.noMatch(message.because(PROPERTY + " is set"))
                : ConditionOutcome.match(message.because(PROPERTY + " is not set"));
    }
}
