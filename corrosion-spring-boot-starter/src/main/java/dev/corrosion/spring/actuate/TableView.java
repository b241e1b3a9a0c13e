package dev.corrosion.spring.actuate;

import dev.corrosion.TableStatus;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * JSON representation of {@link TableStatus}.
 *
 * @param rows number of rows; null if they could not be counted in time
 * @param tombstones number of tombstones; null if they could not be counted in time
 * @param digest digest of the rows; null if not requested or not computed in time
 * @param note reason for missing values; null if there are none
 */
public record TableView(
        String name,
        @Nullable Long rows,
        @Nullable Long tombstones,
        @Nullable String digest,
        @Nullable String note) {

    static TableView of(TableStatus table) {
        return new TableView(
                table.name(),
                number(table.rows()),
                number(table.tombstones()),
                text(table.digest()),
                text(table.note()));
    }

    private static @Nullable Long number(OptionalLong number) {
        return number.isPresent() ? (Long) number.getAsLong() : null;
    }

    private static @Nullable String text(String text) {
        return text.isEmpty() ? null : text;
    }
}
