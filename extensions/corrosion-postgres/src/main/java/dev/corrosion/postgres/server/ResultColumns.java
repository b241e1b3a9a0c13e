package dev.corrosion.postgres.server;

import dev.corrosion.memory.HeapMeter;
import dev.corrosion.postgres.protocol.MessageWriter;
import dev.corrosion.postgres.type.PgBuffer;
import dev.corrosion.postgres.type.PgType;
import java.io.IOException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Columns of a result.
 *
 * @param types null where only the values tell the type, as of a column that is declared without one
 */
record ResultColumns(List<String> names, List<@Nullable PgType> types) {

    boolean isComplete() {
        return !types.contains(null);
    }

    /** Adds the missing types according to the values of a row; without a row, they are text. */
    ResultColumns completedBy(@Nullable ResultSet row) throws SQLException {
        if (isComplete()) {
            return this;
        }
        List<@Nullable PgType> complete = new ArrayList<>(types);
        for (int i = 0; i < complete.size(); i++) {
            if (complete.get(i) == null) {
                complete.set(i, typeOf(row == null ? null : new HeapMeter().read(row, i + 1)));
            }
        }
        return new ResultColumns(names, complete);
    }

    private static PgType typeOf(@Nullable Object value) {
        if (value instanceof Double) {
            return PgType.FLOAT8;
        } else if (value instanceof Number) {
            return PgType.INT8;
        } else if (value instanceof byte[]) {
            return PgType.BYTEA;
        }
        return PgType.TEXT;
    }

    /** Returns the type of a column; text if it is unknown. */
    PgType type(int column) {
        PgType type = types.get(column);
        return type == null ? PgType.TEXT : type;
    }

    /** Returns columns of type text. */
    static ResultColumns ofText(String... names) {
        return new ResultColumns(List.of(names), Collections.nCopies(names.length, PgType.TEXT));
    }

    /** Writes the message RowDescription. */
    void write(MessageWriter out, Formats formats) throws IOException {
        PgBuffer body = out.begin('T').writeShort(names.size());
        for (int i = 0; i < names.size(); i++) {
            MessageWriter.string(body, names.get(i))
                    .writeInt(0) // table and column are unknown
                    .writeShort(0)
                    .writeInt(type(i).oid())
                    .writeShort(type(i).size())
                    .writeInt(-1)
                    .writeShort(formats.isBinary(i) ? 1 : 0);
        }
        out.end();
    }
}
