package dev.corrosion.cli.data;

import dev.corrosion.CorrosionException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Finds out whether the dates of one column begin with the day or with the month. A date such as 14/03/2026 decides for all. */
final class DateOrder {

    private static final String ADVICE = "write the dates like 2027-03-01, or store them as they are with --lenient";

    private record Example(long line, String text) {}

    private final DataFile file;
    private final String column;
    private @Nullable Example dayFirst;
    private @Nullable Example monthFirst;
    private @Nullable Example ambiguous;

    DateOrder(DataFile file, String column) {
        this.file = file;
        this.column = column;
    }

    /** Returns the ISO form of a date, or its text if the dates so far do not tell. */
    String read(long line, WrittenDate date) {
        Example example = new Example(line, date.text());
        if (date.monthFirst() == null) {
            dayFirst = Objects.requireNonNullElse(dayFirst, example);
        } else if (date.dayFirst() == null) {
            monthFirst = Objects.requireNonNullElse(monthFirst, example);
        } else if (date.dayFirst().equals(date.monthFirst())) {
            return date.dayFirst();
        } else {
            ambiguous = Objects.requireNonNullElse(ambiguous, example);
        }
        if ((dayFirst == null) == (monthFirst == null)) {
            return date.text();
        }
        return Objects.requireNonNull(dayFirst != null ? date.dayFirst() : date.monthFirst());
    }

    /**
     * Refuses a column whose dates have no order, or both.
     *
     * @param complete whether all rows have been read
     * @throws CorrosionException with the line
     */
    void requireDecided(boolean complete) {
        if (dayFirst != null && monthFirst != null) {
            throw file.invalid(
                    Math.max(dayFirst.line(), monthFirst.line()),
                    "column " + column + ": '" + dayFirst.text() + "' in line " + dayFirst.line()
                            + " begins with the day, but '" + monthFirst.text() + "' in line " + monthFirst.line()
                            + " with the month: " + ADVICE);
        }
        if (dayFirst == null && monthFirst == null && ambiguous != null) {
            throw file.invalid(
                    ambiguous.line(),
                    "column " + column + ": '" + ambiguous.text() + "' may begin with the day or the month, and "
                            + (complete
                                    ? "no other date of the column tells which: "
                                    : "no earlier date tells which: import a file instead of a pipe, ")
                            + ADVICE);
        }
    }
}
