package dev.corrosion.cli.data;

import dev.corrosion.CorrosionException;
import dev.corrosion.cli.data.TableShape.Column;
import dev.corrosion.cli.support.CsvRecords;
import dev.corrosion.cli.support.CsvRecords.Field;
import dev.corrosion.cli.support.Formulas;
import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads the rows of a CSV file, once. */
final class CsvFile {

    private final DataFile file;
    private final CsvHeader header;
    private final ColumnValues values;
    private final boolean needlessQuotes;

    /** Whether the file begins exactly as earlier releases export the table. */
    private final boolean likeEarlierExport;

    /** Column of each field; null for a field without a name. */
    private final List<@Nullable Column> columns = new ArrayList<>();

    private boolean first = true;

    private long previousLine;
    private List<Field> previous = List.of();

    CsvFile(DataFile file, String beginning) throws IOException {
        this.file = file;
        this.header = CsvHeader.find(file, beginning);
        this.values = file.values(header.separator());
        this.needlessQuotes = header.hasNeedlessQuotes();
        for (Field field : header.fields()) {
            boolean unnamed =
                    field.text().isBlank() && file.table.find(field.text()).isEmpty();
            columns.add(unnamed ? null : file.column(header.line(), CsvHeader.name(field, file.table), columns));
        }
        file.requireKey(header.line(), columns);
        this.likeEarlierExport = columns.equals(file.table.columns())
                && beginning.startsWith(CsvRecords.formatVerbatim(header.fields()));
    }

    void read(Reader text, Consumer<DataFile.Line> receiver) throws IOException {
        CsvRecords records = new CsvRecords(text, file.name, header.separator(), header.padded());
        for (List<Field> record = records.next(); !record.isEmpty(); record = records.next()) {
            List<Field> fields = withoutNeedlessQuotes(record);
            if (records.line() < header.line() && filled(fields) >= header.known()) {
                file.note(records.line(), "lines above the header are not imported");
            } else if (records.line() > header.line() && filled(fields) > 0) {
                receiver.accept(row(records.line(), fields));
                first = false;
            }
        }
    }

    /** Where everything has quotes, they do not distinguish text from NULL or from a number. */
    private List<Field> withoutNeedlessQuotes(List<Field> fields) {
        return needlessQuotes && fields.stream().allMatch(Field::isQuoted)
                ? fields.stream().map(field -> new Field(field.text(), false)).toList()
                : fields;
    }

    private static int filled(List<Field> fields) {
        int count = 0;
        for (Field field : fields) {
            count += field.isQuoted() || !field.text().isBlank() ? 1 : 0;
        }
        return count;
    }

    private DataFile.Line row(long line, List<Field> fields) {
        if (first
                && likeEarlierExport
                && fields.size() > columns.size()
                && fields.size() == file.table.all().size()) {
            file.note(
                    line,
                    "fields that the header lacks are taken for the generated columns, as earlier releases export them");
            columns.clear();
            columns.addAll(file.table.all());
        }
        if (fields.size() > 1 && fields.equals(header.fields())) {
            file.note(line, "a row that repeats the header is imported like any other");
        }
        DataFile.Line row = new DataFile.Line(line);
        boolean hasKey = false;
        for (int i = 0; i < Math.max(fields.size(), columns.size()); i++) {
            Column column = i < columns.size() ? columns.get(i) : null;
            Field field = i < fields.size() ? fields.get(i) : Field.EMPTY;
            if (column == null) {
                if (!field.text().isBlank()) {
                    throw i < columns.size()
                            ? file.invalid(line, "field " + (i + 1) + " has a value, but no name in the header")
                            : otherWidth(line, fields, "quote values that contain the separator " + header.separator());
                }
            } else if (i < fields.size()) {
                file.add(row, column, () -> value(line, field, column));
                hasKey |= column.isKey() && !field.equals(Field.EMPTY);
            } else if (!file.lenient || column.isKey()) {
                throw otherWidth(
                        line,
                        fields,
                        "check that the file is complete; --lenient leaves the other columns as they are");
            }
        }
        if (!hasKey) {
            if (!first || !likeEarlierExport) { // they write the key '' without quotes, and it sorts first
                throw file.invalid(
                        line,
                        "the primary key " + TableShape.names(file.key) + " needs a value; \"\" is the empty text");
            }
            file.note(line, "the primary key of a row is the empty text");
        }
        requireSameWidth(line, fields);
        return row;
    }

    /** Empty fields beyond the header are harmless in all rows. In some, a separator in a value may have shifted the rest. */
    private void requireSameWidth(long line, List<Field> fields) {
        if (!first
                && !file.lenient
                && fields.size() != previous.size()
                && Math.max(fields.size(), previous.size()) > columns.size()) {
            String advice = "quote values that contain the separator " + header.separator()
                    + ", or ignore the empty fields at the end with --lenient";
            throw fields.size() > previous.size()
                    ? otherWidth(line, fields, advice)
                    : otherWidth(previousLine, previous, advice);
        }
        previousLine = line;
        previous = fields;
    }

    private CorrosionException otherWidth(long line, List<Field> fields, String advice) {
        return new CorrosionException(file.name + ", line " + line + ", has " + fields.size()
                + " fields, but the header has " + columns.size() + ": " + advice);
    }

    private @Nullable Object value(long line, Field written, Column column) {
        Field field = Formulas.unguard(written);
        if (!field.equals(written)) {
            file.note(
                    line, "an apostrophe that keeps a spreadsheet from running a text is removed; two are read as one");
        }
        ColumnKind kind = column.kind();
        boolean holdsText = kind == ColumnKind.TEXT || kind == ColumnKind.ANY || kind.isOther();
        if (holdsText
                ? field.equals(Field.EMPTY) && column.isNullable()
                : field.text().isBlank()) {
            return null;
        }
        if (holdsText
                && !field.isQuoted()
                && (field.text().startsWith(" ") || field.text().endsWith(" "))) {
            file.note(line, "spaces before and after a text are kept");
        }
        return values.read(field, kind);
    }
}
