package dev.corrosion.discovery.catalog;

import static dev.corrosion.discovery.catalog.Columns.number;
import static dev.corrosion.discovery.catalog.Columns.text;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.summingDouble;

import dev.corrosion.Row;
import java.util.Arrays;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts the shares that traffic rules give to weights, by the rules of the view {@code healthy_instances}. */
public final class Shares {

    /** Key of the metadata that says which rule changes the traffic of an instance. */
    public static final String METADATA = "traffic-rule";

    /** That of the instances which no rule names, in a service of which a rule names others. */
    public static final Share REST = new Share("", 0, "Shares the calls that traffic rules leave to other instances");

    private static final int WHOLE = 10_000;
    private static final int MAX_WEIGHT = 65_535;

    /**
     * What a rule says about an instance.
     *
     * @param group equal for the instances that have the share together
     * @param points the share in hundredths of a percent; 0 if the rule drains
     */
    public record Share(String group, long points, String sentence) {

        /** Reads the columns of {@link Columns#RULE}. Returns null if no rule acts on the instance. */
        public static @Nullable Share of(Row row) {
            return row.get("rule") == null || (number(row, "share") == 0 && number(row, "critical") == 0)
                    ? null
                    : new Share(text(row, "rule_group"), number(row, "share"), text(row, "rule"));
        }
    }

    /** The weight of an instance, which is 0 if it gets no calls. */
    public record Weight(long value, String sentence) {

        public Map<String, String> metadata() {
            return Map.of("weight", String.valueOf(value), METADATA, sentence);
        }
    }

    private Shares() {}

    /** Returns the weight that a value of the metadata {@code weight} states; 1 if it is no number. */
    public static long weight(String metadata) {
        String text = metadata.strip();
        boolean number = !text.isEmpty() && text.length() < 19 && text.chars().allMatch(c -> c >= '0' && c <= '9');
        return number ? Long.parseLong(text) : 1;
    }

    /** Returns the weights of the rows that callers choose from, by key; none for a service in which no row has a share. */
    public static Map<String, Weight> byKey(Stream<Row> chosen) {
        Map<String, Weight> byKey = new HashMap<>();
        for (List<Row> rows :
                chosen.collect(groupingBy(row -> text(row, "service"))).values()) {
            weights(rows, Share::of, row -> Math.max(1, number(row, "weight")))
                    .forEach((row, weight) -> byKey.put(text(row, "instance_id"), weight));
        }
        return byKey;
    }

    /** Returns the weights of the instances that callers choose from; none if no instance has a share. */
    public static <T> Map<T, Weight> weights(List<T> chosen, Function<T, @Nullable Share> rule, ToLongFunction<T> own) {
        Function<T, Share> share = one -> Objects.requireNonNullElse(rule.apply(one), REST);
        if (chosen.stream().noneMatch(one -> share.apply(one).points > 0 && own.applyAsLong(one) > 0)) {
            return Map.of();
        }
        Map<Share, Double> sums = chosen.stream().collect(groupingBy(share, summingDouble(own::applyAsLong)));
        long rest = WHOLE - sums.keySet().stream().mapToLong(Share::points).sum();
        ToDoubleFunction<T> part = one -> (share.apply(one).points > 0 ? share.apply(one).points : Math.max(0, rest))
                * (own.applyAsLong(one) / Math.max(1, sums.getOrDefault(share.apply(one), 0d)));
        double unit = unit(
                chosen.stream().mapToDouble(part).filter(p -> p > 0).sorted().toArray());
        var weights = new IdentityHashMap<T, Weight>();
        for (T one : chosen) {
            double exact = part.applyAsDouble(one) / unit;
            weights.put(one, new Weight(exact == 0 ? 0 : Math.max(1, Math.round(exact)), share.apply(one).sentence));
        }
        return weights;
    }

    /** Returns the largest number of which all sorted parts are multiples within 0.5 %, since some balancers expand lists by weights. */
    private static double unit(double[] parts) {
        for (int divisor = 1; ; divisor++) {
            double unit = parts[0] / divisor;
            if (Arrays.stream(parts).allMatch(part -> Math.abs(Math.IEEEremainder(part, unit)) <= part / 200)) {
                return Math.max(unit, parts[parts.length - 1] / MAX_WEIGHT);
            }
        }
    }
}
