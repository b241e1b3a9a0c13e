package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.sql.TimeType;
import dev.corrosion.sql.syntax.Expr;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a rewritten statement takes for granted about the values of its parameters, so that the usual values cost nothing. Other values get
 * a variant of the statement.
 */
public final class Assumptions {

    /**
     * The unusual values of one execution.
     *
     * @param fractions whether one that may reach an integer column has a fraction
     * @param texts numbers of the parameters that meet a column of times, and are not in its form
     */
    public record Variant(boolean fractions, Set<Integer> texts) {
        public static final Variant USUAL = new Variant(false, Set.of());
    }

    /**
     * Parameters that meet a column of times in one comparison, list, assignment or choice.
     *
     * @param isChecked whether a text that is no time is refused
     */
    private record Meeting(List<Integer> parameters, TimeType type, boolean isCompared, boolean isChecked) {}

    private static final Pattern FRACTION = Pattern.compile("-?\\d++[.E][-+E\\d]++");

    private final Variant variant;
    private final BitSet whole = new BitSet(0);
    private final List<Meeting> meetings = new ArrayList<>(0);
    private boolean allWhole;

    Assumptions(Variant variant) {
        this.variant = variant;
    }

    /** Returns whether these parameters have no fractions. */
    boolean areWhole(List<Expr.Parameter> parameters) {
        parameters.forEach(parameter -> whole.set(parameter.number()));
        return parameters.isEmpty() || !variant.fractions;
    }

    /** Returns whether no parameter of the statement has a fraction. */
    boolean areAllWhole() {
        allWhole = true;
        return !variant.fractions;
    }

    /** Returns whether SQLite may compare or store these parameters as they are. */
    boolean areStoredTimes(List<Integer> parameters, TimeType type, boolean isCompared) {
        meetings.add(new Meeting(parameters, type, isCompared, true));
        return parameters.stream().noneMatch(variant.texts::contains);
    }

    /** Returns whether a parameter that is an alternative to a column needs no conversion. It may be any text. */
    boolean isSortable(int parameter, TimeType type) {
        meetings.add(new Meeting(List.of(parameter), type, false, false));
        return !variant.texts.contains(parameter);
    }

    /** Returns the variant that these values need. */
    Variant variant(List<? extends @Nullable Object> values) {
        boolean fractions = false;
        for (int number = 1; number <= values.size() && !fractions; number++) {
            fractions = (allWhole || whole.get(number)) && mayHaveFraction(values.get(number - 1));
        }
        Set<Integer> texts = new HashSet<>(0);
        for (Meeting meeting : meetings) {
            if (!TimeTexts.areStored(valuesOf(meeting, values), meeting.type, meeting.isCompared)) {
                texts.addAll(meeting.parameters);
            }
        }
        return new Variant(fractions, texts);
    }

    /**
     * Like {@link #variant}, and checks the texts that it converts, whether or not a row makes SQLite look at them.
     *
     * @throws dev.corrosion.CorrosionException if one is no time
     */
    public Variant checkedVariant(List<? extends @Nullable Object> values) {
        for (Meeting meeting : meetings) {
            List<@Nullable Object> given = valuesOf(meeting, values);
            if (meeting.isChecked && !TimeTexts.areStored(given, meeting.type, meeting.isCompared)) {
                TimeTexts.texts(given).forEach(text -> TimeTexts.require(text, meeting.type));
            }
        }
        return variant(values);
    }

    /** The plan of a live query adds parameters for stored values, which are missing here. */
    private static List<@Nullable Object> valuesOf(Meeting meeting, List<? extends @Nullable Object> values) {
        List<@Nullable Object> found = new ArrayList<>(meeting.parameters.size());
        meeting.parameters.forEach(number -> found.add(number > values.size() ? null : values.get(number - 1)));
        return found;
    }

    /** A decimal may be bound as its digits. */
    private static boolean mayHaveFraction(@Nullable Object value) {
        return value instanceof Double
                || value instanceof Float
                || value instanceof BigDecimal
                || (value instanceof String text && FRACTION.matcher(text).matches());
    }
}
