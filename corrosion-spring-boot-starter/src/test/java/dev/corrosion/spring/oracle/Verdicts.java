package dev.corrosion.spring.oracle;

import java.math.BigDecimal;
import java.math.MathContext;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Date;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;

/** Compares the answers of a node with those of the reference, and counts the outcomes. */
@NullUnmarked
final class Verdicts {

    /**
     * What a case may do instead of giving the same answer.
     *
     * @param kind {@code same}; {@code scale} if decimals must also have the same scale; {@code fails} if both
     *     databases may refuse it; {@code refused} if only the node does; {@code answered} if only the reference may;
     *     {@code differs}
     * @param message a part of the message with which the node refuses it
     */
    record Rule(String kind, String message, String reason) {
        static final Rule SAME = new Rule("same", "", "");
        static final Rule SCALE = new Rule("scale", "", "");
    }

    private record Failure(String message) {}

    private final Map<String, String> differences = new LinkedHashMap<>();
    private final Map<String, Integer> allowed = new TreeMap<>();
    private final Map<String, Integer> counts = new TreeMap<>();

    void compare(String name, Object input, Rule rule, Supplier<Object> reference, Supplier<Object> node) {
        Object expected = answer(reference, rule);
        Object actual = answer(node, rule);
        String outcome = expected instanceof Failure
                ? actual instanceof Failure ? "fails" : "answered"
                : actual instanceof Failure ? "refused" : same(expected, actual) ? "same" : "differs";
        boolean explained =
                !(actual instanceof Failure failure) || failure.message().contains(rule.message());
        counts.merge("cases", 1, Integer::sum);
        if (!outcome.equals("same") && !(outcome.equals(rule.kind()) && explained)) {
            counts.merge("wrong", 1, Integer::sum);
            differences.putIfAbsent(
                    name,
                    name + (input == null ? "" : " with " + plain(input, true)) + "\n    "
                            + firstDifference(expected, actual));
        } else if (!outcome.equals("same")
                || (rule.kind().equals("same") && !rule.reason().isEmpty())) {
            counts.merge(outcome, 1, Integer::sum);
            allowed.merge(
                    (outcome.equals("same") ? "same as another statement" : outcome) + ": " + rule.reason(),
                    1,
                    Integer::sum);
        }
    }

    private static Object answer(Supplier<Object> database, Rule rule) {
        try {
            return plain(database.get(), rule.kind().equals("scale"));
        } catch (RuntimeException e) {
            return new Failure(e + " " + e.getCause());
        }
    }

    /** A number that need not be exact in one of the databases. */
    private record Near(double value, double tolerance) {
        @Override
        public String toString() {
            return "~" + value;
        }
    }

    private static boolean same(Object expected, Object actual) {
        if (expected instanceof List<?> all && actual instanceof List<?> others) {
            return all.size() == others.size()
                    && IntStream.range(0, all.size()).allMatch(i -> same(all.get(i), others.get(i)));
        }
        if (expected instanceof Near near) {
            double other = actual instanceof Near too
                    ? too.value()
                    : actual instanceof BigDecimal exact ? exact.doubleValue() : Double.NaN;
            return near.value() == other
                    || Math.abs(near.value() - other) <= near.tolerance() * Math.max(1e-3, Math.abs(other));
        }
        return (expected instanceof BigDecimal exact && actual instanceof Near near)
                ? exact.doubleValue() == near.value()
                : expected.equals(actual);
    }

    @SuppressWarnings("JavaUtilDate")
    private static Object plain(Object value, boolean scale) {
        if (value instanceof Iterable<?> all) {
            List<Object> items = new ArrayList<>();
            all.forEach(item -> items.add(plain(item, scale)));
            return items;
        } else if (value instanceof Object[] row) {
            return plain(Arrays.asList(row), scale);
        } else if (value instanceof Optional<?> optional) {
            return plain(optional.orElse(null), scale);
        } else if (value instanceof Thing thing) {
            return thing.id;
        } else if (value instanceof Double || value instanceof Float) {
            return new Near(((Number) value).doubleValue(), value instanceof Float ? 1e-6 : 1e-12);
        } else if (value instanceof BigDecimal decimal) {
            // The databases end a quotient after different numbers of digits, and SQLite calculates with 15.
            BigDecimal digits = normal(decimal);
            return scale
                    ? decimal.toPlainString()
                    : digits.precision() > 15 && digits.scale() > 0
                            ? new Near(decimal.round(MathContext.DECIMAL64).doubleValue(), 1e-14)
                            : digits;
        } else if (value instanceof Number whole && !scale) {
            return normal(new BigDecimal(whole.toString()));
        } else if (value instanceof byte[] bytes) {
            return HexFormat.of().formatHex(bytes);
        } else if (value instanceof Calendar calendar) {
            return calendar.toInstant().toString();
        } else if (value instanceof OffsetDateTime time) {
            return time.toString();
        } else if (value instanceof ZonedDateTime time) {
            return time.toOffsetDateTime().toString();
        } else if (value instanceof LocalTime time) {
            return time.truncatedTo(ChronoUnit.MILLIS)
                    .toString(); // Hibernate reads it from PostgreSQL as a java.sql.Time
        } else if (value instanceof OffsetTime time) {
            return time.withOffsetSameInstant(ZoneOffset.UTC).toString();
        } else if (value instanceof Date date) {
            return date + " " + date.getTime();
        }
        return String.valueOf(value);
    }

    private static BigDecimal normal(BigDecimal number) {
        return new BigDecimal(number.stripTrailingZeros().toPlainString());
    }

    private static String firstDifference(Object expected, Object actual) {
        if (expected instanceof List<?> all && actual instanceof List<?> others && all.size() == others.size()) {
            for (int i = 0; i < all.size(); i++) {
                if (all.get(i) instanceof List && !same(all.get(i), others.get(i))) {
                    return firstDifference(all.get(i), others.get(i));
                }
            }
        }
        return "expected " + shown(expected) + "\n    but got  " + shown(actual);
    }

    private static String shown(Object answer) {
        String text = answer.toString().replace('\n', ' ');
        return text.substring(0, Math.min(text.length(), 300));
    }

    List<String> differences() {
        return List.copyOf(differences.values());
    }

    String summary() {
        return String.join(
                "\n",
                Stream.concat(
                                Stream.of(
                                        "%d cases: %d wrong, %d refused by the node, %d refused by both, %d refused by the reference, %d allowed differences"
                                                .formatted(Stream.of(
                                                                "cases",
                                                                "wrong",
                                                                "refused",
                                                                "fails",
                                                                "answered",
                                                                "differs")
                                                        .map(kind -> counts.getOrDefault(kind, 0))
                                                        .toArray())),
                                allowed.entrySet().stream()
                                        .map(entry -> "%6d %s".formatted(entry.getValue(), entry.getKey())))
                        .toList());
    }
}
