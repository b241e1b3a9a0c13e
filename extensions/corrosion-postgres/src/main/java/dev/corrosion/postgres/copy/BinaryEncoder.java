package dev.corrosion.postgres.copy;

import dev.corrosion.postgres.type.PgBuffer;
import dev.corrosion.postgres.type.PgType;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Binary format, whose values are those of DataRow messages. */
final class BinaryEncoder implements CopyEncoder {

    static final byte[] SIGNATURE = "PGCOPY\n\u00ff\r\n\0".getBytes(StandardCharsets.ISO_8859_1);

    @Override
    public boolean begin(List<String> columns, PgBuffer out) {
        out.write(SIGNATURE).writeInt(0).writeInt(0);
        return true;
    }

    @Override
    public void beginRow(int columns, PgBuffer out) {
        out.writeShort(columns);
    }

    @Override
    public void write(PgType type, @Nullable Object value, PgBuffer out) {
        type.write(value, true, out);
    }

    @Override
    public void endRow(PgBuffer out) {}

    @Override
    public boolean end(PgBuffer out) {
        out.writeShort(-1);
        return true;
    }
}
