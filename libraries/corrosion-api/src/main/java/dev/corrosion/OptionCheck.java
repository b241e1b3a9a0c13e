package dev.corrosion;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/** Checks the values of options. An error names the option by its property, so that it suits applications with and without Spring. */
@Internal
public final class OptionCheck {

    /** A value that breaks a rule, which is worded to follow the name of the property. */
    public static final class InvalidOptionException extends IllegalArgumentException {

        public final String property;
        public final String value;
        public final String rule;

        private InvalidOptionException(String property, String value, String rule) {
            super(property + " " + rule);
            this.property = property;
            this.value = value;
            this.rule = rule;
        }
    }

    private final String prefix;
    private final Function<InvalidOptionException, RuntimeException> failure;

    OptionCheck(String prefix) {
        this(prefix, invalid -> invalid);
    }

    /** @param failure returns what is thrown for an invalid value */
    public OptionCheck(String prefix, Function<InvalidOptionException, RuntimeException> failure) {
        this.prefix = prefix;
        this.failure = failure;
    }

    public OptionCheck within(DurationRange range, String name, Duration value) {
        return refuse(range.problem(value), name, value);
    }

    OptionCheck zeroOrWithin(DurationRange range, String name, Duration value) {
        return refuse(range.problemUnlessZero(value), name, value);
    }

    public OptionCheck atMost(String name, Duration value, String limitName, Duration limit) {
        return require(
                value.compareTo(limit) <= 0,
                name,
                value,
                "must not be longer than " + prefix + limitName + " (" + limit + ")");
    }

    public OptionCheck atLeast(String name, long value, long least) {
        return require(value >= least, name, value, "must be at least " + least + ", not " + value);
    }

    public OptionCheck atMost(String name, long value, long most) {
        return require(value <= most, name, value, "must be at most " + most + ", not " + value);
    }

    OptionCheck atMostBytes(String name, String value, int most) {
        return require(
                value.getBytes(StandardCharsets.UTF_8).length <= most,
                name,
                value,
                "must be at most " + most + " bytes long in UTF-8: shorten '" + value + "' on all nodes that have it");
    }

    public OptionCheck require(boolean right, String name, Object value, String rule) {
        if (!right) {
            throw failure.apply(new InvalidOptionException(prefix + name, value.toString(), rule));
        }
        return this;
    }

    private OptionCheck refuse(Optional<String> problem, String name, Object value) {
        return require(problem.isEmpty(), name, value, problem.orElse(""));
    }
}
