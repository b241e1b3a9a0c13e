package dev.corrosion.postgres.server;

import dev.corrosion.postgres.protocol.Message;
import dev.corrosion.postgres.sql.PgStatement;
import dev.corrosion.postgres.type.PgException;
import dev.corrosion.postgres.type.PgType;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Prepared statement of a client. Not thread-safe. */
final class Prepared {

    private Translated translated;

    /** Types of the parameters as the client knows them. */
    private final List<PgType> parameters;

    /** Columns as the client knows them, which then remain the same; null if it does not know them yet. */
    private @Nullable ResultColumns columns;

    private Prepared(Translated translated, List<PgType> parameters) {
        this.translated = translated;
        this.parameters = parameters;
    }

    /** Creates a statement without parameters. */
    static Prepared simple(Translated translated) {
        if (!translated.statement().parameters().isEmpty()) {
            throw new PgException("42P02", "there is no parameter $1: use a prepared statement");
        }
        return new Prepared(translated, List.of());
    }

    static Prepared of(Translated translated) {
        List<PgType> parameters = new ArrayList<>();
        // the values of COPY come with its rows
        if (translated.statement().kind() != PgStatement.Kind.COPY_IN) {
            translated.statement().parameters().forEach(type -> parameters.add(type == null ? PgType.TEXT : type));
        }
        return new Prepared(translated, parameters);
    }

    void replace(Translated next) {
        if (!next.statement().parameters().equals(statement().parameters())
                || (columns != null && !next.columns().equals(translated.columns()))) {
            throw new PgException("0A000", ErrorResponse.CHANGED_COLUMNS);
        }
        translated.close();
        translated = next;
    }

    Translated translated() {
        return translated;
    }

    PgStatement statement() {
        return translated.statement();
    }

    /** Returns the approximate size in bytes. */
    int size() {
        return translated.text().length();
    }

    List<PgType> parameters() {
        return parameters;
    }

    @Nullable ResultColumns columns() {
        return columns;
    }

    void described(ResultColumns known) {
        columns = known;
    }

    /** Reads the formats, the number of the parameters and their values. */
    List<@Nullable Object> readParameters(Message message, ZoneId zone) {
        Formats formats = Formats.read(message);
        int count = message.readShort();
        if (count != parameters.size()) {
            throw new PgException(
                    "08P01", "Bind has " + count + " parameters for a statement that needs " + parameters.size());
        }
        formats.requireFits(count, "parameter");
        List<@Nullable Object> values = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            byte[] value = message.readValue();
            values.add(value == null ? null : parameters.get(i).decode(value, formats.isBinary(i), zone));
        }
        return values;
    }
}
