package dev.corrosion.http;

import dev.corrosion.Corrosion;
import dev.corrosion.TableUpdate;
import dev.corrosion.internal.access.Caller;
import dev.corrosion.internal.access.Scope;
import dev.corrosion.sql.SqlNames;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.SynchronousSink;

/** {@code POST /v1/updates/{table}}: streams the primary keys of rows that are written to a table. */
final class Updates {

    private final Corrosion corrosion;
    private final Workers workers;
    private final Gate streams;

    Updates(Corrosion corrosion, Workers workers, Gate streams) {
        this.corrosion = corrosion;
        this.workers = workers;
        this.streams = streams;
    }

    Mono<ApiResponse> follow(Caller caller, String table) {
        caller.require(Scope.READ, table);
        return workers.call(() -> {
                    if (corrosion.status().tables().stream().noneMatch(name -> SqlNames.same(name, table))) {
                        throw ApiException.badRequest("no such replicated table: " + table);
                    }
                    return streams.enter();
                })
                .flatMap(permit -> FirstEvent.of(listened(table))
                        .map(started -> Responses.events(
                                Map.of("corro-query-id", id(table).toString()),
                                lines(started).doOnCancel(started.stop()).doFinally(signal -> permit.close())))
                        .doOnError(e -> permit.close())
                        .doOnCancel(permit::close));
    }

    /** Returns an ID that is equal for all clients that follow the table on this node. Streams of updates cannot be resumed. */
    private UUID id(String table) {
        String name = corrosion.actorId() + "/" + SqlNames.lower(table);
        return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
    }

    /** Emits an empty element first, once the subscription is active, so that the headers are sent at that time. */
    private Flux<Optional<TableUpdate>> listened(String table) {
        return Flux.merge(corrosion.updates(table).map(Optional::of), Flux.just(Optional.empty()));
    }

    private static Flux<byte[]> lines(FirstEvent.Begun<Optional<TableUpdate>> started) {
        return started.rest()
                .startWith(started.first())
                .handle((Optional<TableUpdate> update, SynchronousSink<TableUpdate> sink) ->
                        update.ifPresent(sink::next))
                .takeUntil(update -> update.type() == TableUpdate.Type.ANY)
                .map(Updates::line);
    }

    private static byte[] line(TableUpdate update) {
        return switch (update.type()) {
            case UPSERT -> JsonLines.notify("update", update.key());
            case DELETE -> JsonLines.notify("delete", update.key());
            case ANY ->
                JsonLines.error(
                        "too many changes in " + update.table() + " to report single rows: read the table again");
        };
    }
}
