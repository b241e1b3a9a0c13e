package dev.corrosion.console;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.TableStatus;
import dev.corrosion.http.ApiException;
import dev.corrosion.http.ApiExtension.Call;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** {@code tables}: replicated tables with rows, tombstones and size. Counting takes some seconds at most, and is shared by all pages. */
final class TableList {

    /** Size of a table with its indexes, without the metadata of its replication. */
    private static final String SIZES = """
            SELECT s.tbl_name, sum(d.pgsize) FROM dbstat d JOIN sqlite_schema s ON s.name = d.name
            WHERE d.aggregate = TRUE GROUP BY s.tbl_name""";

    private record Counted(Instant at, List<TableStatus> tables, Map<String, Long> bytes) {}

    private final Corrosion corrosion;
    private final Database database;
    private final Supplier<Counted> recent = new Recent<>(Duration.ofSeconds(10), this::count);

    TableList(Corrosion corrosion, Database database) {
        this.corrosion = corrosion;
        this.database = database;
    }

    private Counted count() {
        try {
            return new Counted(Instant.now(), corrosion.operations().tables(), sizes());
        } catch (CorrosionException e) {
            throw ApiException.badRequest(e.getMessage() + ": try again");
        }
    }

    /** Returns the size of each table, or nothing if reading the file takes too long. */
    private Map<String, Long> sizes() {
        Map<String, Long> sizes = new HashMap<>();
        try {
            database.query(SIZES, row -> sizes.put(row.getString(1), row.getLong(2)));
        } catch (ApiException e) {
            sizes.clear();
        }
        return sizes;
    }

    Fields answer(Call call) {
        Counted counted = recent.get();
        List<TableStatus> found = counted.tables().stream()
                .filter(table -> Page.matches(call, table.name()))
                .toList();
        return Page.of(found, call, table -> view(table, counted.bytes().get(table.name())))
                .with("countedAt", counted.at().toString());
    }

    private static Fields view(TableStatus table, @Nullable Long bytes) {
        return new Fields()
                .with("name", table.name())
                .with("rows", count(table.rows()))
                .with("tombstones", count(table.tombstones()))
                .with("bytes", bytes)
                .with("note", table.note());
    }

    private static @Nullable Long count(OptionalLong count) {
        return count.isPresent() ? count.getAsLong() : null;
    }
}
