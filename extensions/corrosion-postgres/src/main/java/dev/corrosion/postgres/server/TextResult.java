package dev.corrosion.postgres.server;

import dev.corrosion.postgres.protocol.MessageWriter;
import dev.corrosion.postgres.type.PgBuffer;
import dev.corrosion.postgres.type.PgType;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Result that is known in advance, as of SHOW; without columns, that of a statement which returns no rows. */
final class TextResult implements Result {

    private final @Nullable ResultColumns columns;
    private final List<List<String>> rows;
    private final String tag;
    private int at;

    TextResult(@Nullable ResultColumns columns, List<List<String>> rows, String tag) {
        this.columns = columns;
        this.rows = rows;
        this.tag = tag;
    }

    static TextResult done(String tag) {
        return new TextResult(null, List.of(), tag);
    }

    @Override
    public @Nullable ResultColumns columns() {
        return columns;
    }

    @Override
    public boolean send(MessageWriter out, Formats formats, long max) throws IOException {
        for (long sent = 0; at < rows.size() && (max == 0 || sent < max); sent++) {
            List<String> row = rows.get(at++);
            PgBuffer body = out.begin('D').writeShort(row.size());
            row.forEach(value -> PgType.TEXT.write(value, false, body));
            out.end();
        }
        return at == rows.size();
    }

    @Override
    public boolean isOpen() {
        return false;
    }

    @Override
    public String tag() {
        return tag;
    }

    @Override
    public void close() {}
}
