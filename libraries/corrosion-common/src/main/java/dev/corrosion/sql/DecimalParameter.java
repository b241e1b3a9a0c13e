package dev.corrosion.sql;

import dev.corrosion.sql.ValuePath.Place;
import java.math.BigDecimal;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Writes the parameter for a decimal that is calculated with, or that becomes a column of a subquery. */
final class DecimalParameter {

    private DecimalParameter() {}

    /**
     * Returns SQL from which the node learns that the value is a decimal, and all its digits.
     *
     * @param bind adds a value to the statement, and returns its parameter
     */
    static String of(BigDecimal decimal, Place place, Operands tokens, Function<Object, String> bind) {
        Object number = Objects.requireNonNull(SqlValues.stored(decimal));
        String digits = StoredForms.digits(decimal);
        String parameter = bind.apply(digits == null ? number : digits);
        if (!place.calculated() && !Decimals.isKept(decimal) && writes(tokens)) {
            return parameter; // a column of a subquery keeps the digits only as a text
        }
        return " CAST(" + parameter + " AS " + (number instanceof Long ? "NUMERIC" : DecimalType.OF_PARAMETER) + ")";
    }

    private static boolean writes(Operands tokens) {
        return IntStream.range(0, tokens.size()).anyMatch(i -> tokens.is(i, "INTO") || tokens.is(i, "UPDATE"));
    }
}
