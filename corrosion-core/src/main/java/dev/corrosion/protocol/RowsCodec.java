package dev.corrosion.protocol;

import dev.corrosion.crdt.RowKey;
import dev.corrosion.crdt.replica.IncompleteRow;
import dev.corrosion.protocol.sync.RowsConfirmed;
import dev.corrosion.protocol.sync.RowsIncomplete;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Encodes and decodes the messages about incomplete rows. */
final class RowsCodec {

    /** Lengths of table and key, causal length, and number of columns. */
    private static final int MIN_ROW_BYTES = 4;

    /** SQLite's limit of columns in a table. */
    private static final int MAX_COLUMNS = 32_767;

    private RowsCodec() {}

    static void write(ByteWriter out, RowsIncomplete question) {
        out.type(MessageType.ROWS_INCOMPLETE);
        out.list(question.rows(), row -> {
            out.text(row.table());
            out.blob(row.key().packed());
            out.varint(row.cl());
            out.list(row.missing(), out::text);
        });
    }

    static void write(ByteWriter out, RowsConfirmed answer) {
        out.type(MessageType.ROWS_CONFIRMED);
        out.list(answer.whole(), out::bool);
    }

    static RowsIncomplete readQuestion(ByteReader in) {
        return new RowsIncomplete(list(
                in.count(MIN_ROW_BYTES),
                RowsIncomplete.MAX_ROWS,
                () -> new IncompleteRow(
                        in.text(), new RowKey(in.blob()), in.number(), list(in.count(1), MAX_COLUMNS, in::text))));
    }

    static RowsConfirmed readAnswer(ByteReader in) {
        return new RowsConfirmed(list(in.count(1), RowsIncomplete.MAX_ROWS, in::bool));
    }

    private static <T> List<T> list(int count, int limit, Supplier<T> next) {
        if (count > limit) {
            throw new ProtocolException("a list has " + count + " entries, but at most " + limit + " are allowed");
        }
        return Stream.generate(next).limit(count).toList();
    }
}
