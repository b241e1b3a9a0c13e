package dev.corrosion.cli.data;

import dev.corrosion.CorrosionException;
import dev.corrosion.cli.support.CsvRecords;
import dev.corrosion.cli.support.CsvRecords.Field;
import dev.corrosion.cli.support.Formulas;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Header of a CSV file. It is found by the names of the table's columns, since spreadsheets use different separators and
 * people write titles above it.
 *
 * @param padded whether a space follows each separator
 * @param known number of fields that name a column
 */
record CsvHeader(char separator, boolean padded, long line, List<Field> fields, long known) {

    /** The usual one first. */
    private static final List<Character> SEPARATORS = List.of(',', ';', '\t', '|');

    private static final int MAX_TITLE_LINES = 20;

    /** Returns the first of the records that name the most columns. */
    static CsvHeader find(DataFile file, String beginning) throws IOException {
        List<CsvHeader> candidates = new ArrayList<>();
        String malformed = "";
        for (boolean padded : List.of(false, true)) {
            for (char separator : SEPARATORS) {
                CsvRecords records = new CsvRecords(new StringReader(beginning), file.name, separator, padded);
                try {
                    for (int i = 0; i < MAX_TITLE_LINES; i++) {
                        List<Field> fields = records.next();
                        long known = fields.stream()
                                .flatMap(field -> file.table.find(name(field, file.table)).stream())
                                .distinct()
                                .count();
                        if (known > 0 && !isPadded(fields, file.table)) {
                            candidates.add(new CsvHeader(separator, padded, records.line(), fields, known));
                        }
                    }
                } catch (CorrosionException e) {
                    malformed = ". Check also that its quotes are closed"; // or this is not the file's separator
                }
            }
        }
        if (candidates.isEmpty()) {
            throw new CorrosionException(file.name + " has no header with the columns of the table " + file.table.name()
                    + ": " + file.table.describe() + ". It needs at least those of the primary key, and no others"
                    + malformed);
        }
        candidates.sort(Comparator.comparingLong(CsvHeader::known).reversed().thenComparingLong(CsvHeader::line));
        return candidates.get(0);
    }

    /** Returns the name of the column that a field stands for. Its apostrophe is a guard only if the table has such a column. */
    static String name(Field field, TableShape table) {
        String unguarded = Formulas.unguard(field).text();
        return table.find(unguarded).isPresent() ? unguarded : field.text();
    }

    private static boolean isPadded(List<Field> fields, TableShape table) {
        return fields.size() > 1
                && fields.stream()
                        .skip(1)
                        .allMatch(field -> !field.isQuoted()
                                && field.text().startsWith(" ")
                                && table.all().stream()
                                        .noneMatch(column -> column.name().equals(field.text())));
    }

    /** Whether the file comes from a program that sets quotes without need. */
    boolean hasNeedlessQuotes() {
        return fields.stream()
                .anyMatch(field -> field.isQuoted()
                        && !Field.of(Formulas.unguard(field).text()).isQuoted());
    }
}
