package dev.corrosion.spring;

import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionEvent.Columns;
import dev.corrosion.SubscriptionEvent.EndOfQuery;
import dev.corrosion.SubscriptionEvent.RowChange;
import dev.corrosion.SubscriptionEvent.RowSnapshot;
import dev.corrosion.SubscriptionOptions.Position;
import dev.corrosion.internal.Errors;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Maps the events of one subscription to typed events. Not synchronized, because the events of a subscription are
 * delivered one after another.
 */
final class EventMapping<T> {

    private static final int ATTEMPTS = 3;

    private final RowMapper<T> mapper;
    private UUID subscription = new UUID(0, 0);

    EventMapping(RowMapper<T> mapper) {
        this.mapper = mapper;
    }

    /** Repeats a mapping that has run out of memory, and then fails. Reactor would leave its stream without any signal. */
    static <A, B extends @Nullable Object> Function<A, B> repeated(Function<A, B> mapping) {
        return value -> {
            for (int attempt = 1; ; attempt++) {
                try {
                    return mapping.apply(value);
                } catch (VirtualMachineError | LinkageError e) {
                    CorrosionException failure = Errors.ofApplication(e);
                    if (attempt == ATTEMPTS || !(e instanceof OutOfMemoryError)) {
                        throw failure;
                    }
                }
            }
        };
    }

    /** Returns null for an event that only this class needs. */
    @Nullable LiveEvent<T> map(SubscriptionEvent event) {
        if (event instanceof Columns columns) {
            subscription = columns.subscription();
        } else if (event instanceof RowSnapshot row) {
            return new LiveEvent.Existing<>(row.rowId(), mapper.map(row.row()));
        } else if (event instanceof EndOfQuery end) {
            return new LiveEvent.Ready<>(new Position(subscription, end.changeId()), end.versions());
        } else if (event instanceof RowChange change) {
            return new LiveEvent.Changed<>(
                    change(change),
                    change.rowId(),
                    new Position(subscription, change.changeId()),
                    change.actor(),
                    change.version(),
                    change.last());
        }
        return null;
    }

    private Change<T> change(RowChange change) {
        Row old = change.old();
        return new Change<>(change.type(), mapper.map(change.row()), old == null ? null : mapper.map(old));
    }

    /** Returns the change that an event represents, or null if it has none. Existing rows are returned as inserts. */
    static <T> @Nullable Change<T> changeOf(LiveEvent<T> event) {
        if (event instanceof LiveEvent.Existing<T> row) {
            return new Change<>(SubscriptionEvent.Type.INSERT, row.value(), null);
        }
        return event instanceof LiveEvent.Changed<T> changed ? changed.change() : null;
    }
}
