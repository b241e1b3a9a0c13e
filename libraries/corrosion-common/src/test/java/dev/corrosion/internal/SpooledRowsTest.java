package dev.corrosion.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.Row;
import dev.corrosion.internal.SpooledRows.Room;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SpooledRowsTest {

    private static final int MEBIBYTE = 1 << 20;
    private static final List<String> COLUMNS = List.of("id", "real", "text", "blob", "nothing");

    /** About two mebibytes. */
    private static final List<Row> ROWS = LongStream.range(0, 100)
            .mapToObj(id -> Row.of(COLUMNS, new Object[] {id, id / 3.0, "é€".repeat(50), new byte[20_000], null}))
            .toList();

    private final Path directory;

    SpooledRowsTest(@TempDir Path directory) {
        this.directory = directory;
    }

    private SpooledRows filled(Room room, String database) {
        SpooledRows rows = new SpooledRows(room);
        rows.keepBeside(directory.resolve(database));
        ROWS.forEach(rows::add);
        return rows;
    }

    private static List<Row> all(SpooledRows rows) {
        return Stream.generate(rows::next)
                .takeWhile(part -> !part.isEmpty())
                .flatMap(List::stream)
                .toList();
    }

    @Test
    void usesAFileOnlyWhileOthersHaveTheMemory() {
        Room room = new Room(3 * MEBIBYTE, 0, MEBIBYTE);
        try (SpooledRows first = filled(room, "db");
                SpooledRows second = filled(room, "db")) {
            assertThat(first.isInMemory()).isTrue();
            assertThat(second.isInMemory()).isFalse();
            assertThat(all(second)).isEqualTo(ROWS);
        }
        try (SpooledRows third = filled(room, "db")) {
            assertThat(third.isInMemory()).isTrue();
        }
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void takesMoreMemoryWithoutADiskAndThenRefuses() {
        Room room = new Room(0, 3 * MEBIBYTE, MEBIBYTE);
        try (SpooledRows first = filled(room, "missing/db")) {
            assertThatThrownBy(() -> filled(room, "missing/db"))
                    .hasMessageContainingAll("cannot be kept in a file", "LIMIT");
            assertThat(all(first)).isEqualTo(ROWS);
        }
    }

    @Test
    void beginsAgain() {
        try (SpooledRows rows = filled(new Room(MEBIBYTE, 0, MEBIBYTE), "db")) {
            rows.clear();
            ROWS.forEach(rows::add);

            assertThat(all(rows)).isEqualTo(ROWS);
        }
    }
}
