package dev.corrosion.postgres.copy;

import dev.corrosion.postgres.sql.CopyOptions;
import dev.corrosion.postgres.type.PgBuffer;
import dev.corrosion.postgres.type.PgType;
import java.time.ZoneId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes the data of COPY TO STDOUT. A row is what is written between two calls of {@link #endRow}. */
public interface CopyEncoder {

    static CopyEncoder of(CopyOptions format, ZoneId zone) {
        return format.format() == CopyOptions.Format.BINARY ? new BinaryEncoder() : new LineEncoder(format, zone);
    }

    /**
     * Writes what precedes the rows.
     *
     * @return false if there is nothing
     */
    boolean begin(List<String> columns, PgBuffer out);

    void beginRow(int columns, PgBuffer out);

    void write(PgType type, @Nullable Object value, PgBuffer out);

    void endRow(PgBuffer out);

    /**
     * Writes what follows the rows.
     *
     * @return false if there is nothing
     */
    boolean end(PgBuffer out);
}
