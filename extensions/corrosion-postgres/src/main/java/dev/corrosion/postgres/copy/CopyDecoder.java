package dev.corrosion.postgres.copy;

import dev.corrosion.postgres.sql.CopyOptions;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Splits the data of COPY FROM STDIN, which arrives in pieces of any size, into rows. */
public interface CopyDecoder {

    /**
     * Creates a decoder.
     *
     * @param maxRowBytes maximum size of a row
     * @param rows receives the fields of each row; null for a field that is null
     */
    static CopyDecoder of(CopyOptions format, int maxRowBytes, Consumer<List<byte @Nullable []>> rows) {
        return format.format() == CopyOptions.Format.BINARY
                ? new BinaryDecoder(maxRowBytes, rows)
                : new LineDecoder(format, maxRowBytes, rows);
    }

    /** Accepts the next piece. */
    void accept(byte[] data);

    /** Ends the data, whose last line needs no line end. */
    void end();
}
