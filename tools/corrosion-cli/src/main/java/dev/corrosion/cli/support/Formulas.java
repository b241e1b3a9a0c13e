package dev.corrosion.cli.support;

import dev.corrosion.cli.support.CsvRecords.Field;
import java.util.regex.Pattern;

/**
 * Keeps spreadsheets from running a field of a CSV file, by an apostrophe in front of it. A text that has apostrophes before a formula
 * gets one more, so that the guard can be removed, and no other text changes in either direction. The console's {@code csv.js} has the
 * same rule.
 */
public final class Formulas {

    /** Spreadsheets may skip spaces and control characters, and some take the signs of full width too. */
    private static final Pattern FORMULA = Pattern.compile(
            "'*+(?![-+]?(?:\\d++(?:\\.\\d*+)?|\\.\\d++)(?:[eE][-+]?\\d++)?\\z)(?:[\\t\\r\\n]|[\\x00- ]*+[-+=@－＋＝＠])");

    private Formulas() {}

    /** Returns the field as it is written. Numbers stay as they are. */
    public static Field guard(Field field) {
        return FORMULA.matcher(field.text()).lookingAt() ? new Field("'" + field.text(), field.isQuoted()) : field;
    }

    /** Undoes {@link #guard}. */
    public static Field unguard(Field field) {
        return field.text().startsWith("'") && FORMULA.matcher(field.text()).lookingAt()
                ? new Field(field.text().substring(1), field.isQuoted())
                : field;
    }
}
