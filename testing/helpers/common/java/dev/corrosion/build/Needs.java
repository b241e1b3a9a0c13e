package dev.corrosion.build;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Skips a test on machines that lack one of these capabilities. */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(Needs.Condition.class)
public @interface Needs {

    Capability[] value();

    /** Evaluates the annotation. */
    final class Condition implements ExecutionCondition {

        @Override
        public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
            return context.getElement().map(element -> element.getAnnotation(Needs.class)).stream()
                    .flatMap(needs -> Stream.of(needs.value()))
                    .filter(capability -> !capability.isPresent())
                    .findFirst()
                    .map(missing -> ConditionEvaluationResult.disabled("this machine lacks " + missing))
                    .orElse(ConditionEvaluationResult.enabled("nothing is missing"));
        }
    }
}
