package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.sql.SqlNames;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;

/** Gives a time in a primary or foreign key the form that the row with that key already has. */
final class KeyForms {

    private KeyForms() {}

    /** Returns a subquery for all forms of a time. */
    static String all(String time) {
        return "(SELECT value FROM json_each(" + TimeRoutines.FORMS + "(" + time + ")))";
    }

    /** Returns a list of the old and the new form of any value. */
    static String both(String value) {
        return "(" + value + ", " + TimeRoutines.OTHER + "(" + value + "))";
    }

    /** Returns a list of a text, and of what a column of times stores for it as a literal. */
    static String withStored(String text) {
        return "(" + text + ", " + TimeRoutines.WRITTEN + "(" + TimeRoutines.OF_TEXT + "(" + text + ")))";
    }

    /**
     * Returns SQL for the text of a column in an existing key, or else for a value.
     *
     * @param test gives the rest of the condition by which a column of a key is found
     */
    static String existing(TableKeys table, String column, String value, UnaryOperator<String> test) {
        StringJoiner choices = new StringJoiner(", ", "coalesce(", ", " + value + ")").setEmptyValue(value);
        for (TableKeys.Key key : table.keys()) {
            if (key.columns().contains(column)) {
                // The columns get other names, so that they hide none that the values use.
                StringJoiner renamed = new StringJoiner(", ");
                StringJoiner conditions = new StringJoiner(" AND ");
                for (int i = 0; i < key.columns().size(); i++) {
                    renamed.add(SqlNames.quote(key.referred().get(i)) + " AS corrosion_" + i);
                    conditions.add("corrosion_" + i + test.apply(key.columns().get(i)));
                }
                choices.add("(SELECT corrosion_" + key.columns().indexOf(column) + " FROM (SELECT " + renamed
                        + " FROM main." + SqlNames.quote(key.table()) + ") WHERE " + conditions + ")");
            }
        }
        return choices.toString();
    }
}
