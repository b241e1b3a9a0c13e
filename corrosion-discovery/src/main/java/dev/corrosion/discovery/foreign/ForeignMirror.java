package dev.corrosion.discovery.foreign;

import dev.corrosion.Corrosion;
import dev.corrosion.discovery.writer.CatalogWrite;
import java.time.Clock;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Mirrors the services of another registry into the catalogue as instances of this node, and writes only changes. Rows
 * mirrored by an earlier run of the node are deleted if their services no longer exist. Not thread-safe.
 */
public final class ForeignMirror {

    private final ForeignServiceTable table;
    private final Corrosion corrosion;

    /** @param source value of the column {@code source}, which identifies the other registry, such as {@code consul} */
    public ForeignMirror(Corrosion corrosion, String source, Clock clock) {
        this.corrosion = corrosion;
        this.table = new ForeignServiceTable(corrosion, source, clock);
    }

    /**
     * Updates the rows so that they match the given services.
     *
     * @throws dev.corrosion.CorrosionException if a write failed; the next call writes the remaining changes
     */
    public void show(List<ForeignService> services) {
        Map<String, ForeignService> wanted = services.stream()
                .collect(Collectors.toMap(ForeignService::id, Function.identity(), (first, second) -> first));
        Set<String> ids = new LinkedHashSet<>(table.ids());
        ids.addAll(wanted.keySet());
        Instant started = corrosion.status().startedAt();
        for (String id : ids) {
            ForeignService service = wanted.get(id);
            CatalogWrite write = new CatalogWrite();
            if (service == null) {
                table.remove(write, id);
            } else if (!table.isTaken(id)) { // an instance that has moved to the API of this node wins over its copy
                table.put(write, id, ServiceColumns.of(LocalService.of(service), null), started, false, check -> "");
            }
            table.commit(write);
        }
    }
}
