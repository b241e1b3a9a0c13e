package dev.corrosion.spring.jdbc;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Composes the body of a transactional method. */
final class GeneratedMethod {

    private static final int MAX_DEPTH = 3;

    enum Kind {
        WRITE(6),
        TIMED_WRITE(1),
        DELAYED_WRITE(2),
        WRITE_IN_OPERATOR(2),
        DELAYED_READ(1),
        DELAYED_COUNT(1),
        SLOW_CALL(2),
        VERY_SLOW_CALL(1),
        FAILING_WRITE(1),
        READ(4),
        INCREMENT(2),
        JDBC_WRITE(2),
        JDBC_READ(1),
        ENTITY(1),
        ACKNOWLEDGED(2),
        BEAN(2),
        BACKGROUND(1),
        COUNT(1),
        COUNT_ACKNOWLEDGED(1),
        COUNT_BY_BEAN(1),
        ROLLBACK_ONLY(1),
        THROW(1),
        // Steps with a body.
        OTHER_THREAD(2),
        REQUIRES_NEW(3),
        NESTED(2),
        NOT_SUPPORTED(1);

        private final int weight;

        Kind(int weight) {
            this.weight = weight;
        }

        boolean hasBody() {
            return compareTo(OTHER_THREAD) >= 0;
        }
    }

    /** @param caught whether the method goes on if the body throws */
    record Step(Kind kind, List<Step> body, boolean caught) {

        @Override
        public String toString() {
            return kind + (kind.hasBody() ? body + (caught ? " caught" : "") : "");
        }
    }

    private GeneratedMethod() {}

    static List<Step> of(Random random) {
        return body(random, 0);
    }

    /** Returns whether a method waits for another thread, and so may have a deadlock. */
    static boolean awaitsOtherThread(List<Step> body) {
        return body.stream().anyMatch(step -> step.kind() == Kind.OTHER_THREAD || awaitsOtherThread(step.body()));
    }

    private static List<Step> body(Random random, int depth) {
        List<Kind> choices = new ArrayList<>();
        for (Kind kind : Kind.values()) {
            for (int i = 0; i < kind.weight && (depth < MAX_DEPTH || !kind.hasBody()); i++) {
                choices.add(kind);
            }
        }
        List<Step> steps = new ArrayList<>();
        for (int left = depth == 0 ? 2 + random.nextInt(7) : 1 + random.nextInt(3); left > 0; left--) {
            Kind kind = choices.get(random.nextInt(choices.size()));
            steps.add(new Step(kind, kind.hasBody() ? body(random, depth + 1) : List.of(), random.nextInt(3) > 0));
        }
        return steps;
    }
}
