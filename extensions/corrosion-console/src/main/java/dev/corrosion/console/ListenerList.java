package dev.corrosion.console;

import dev.corrosion.NodeStatus;
import dev.corrosion.delivery.DeliveryTables;
import dev.corrosion.delivery.ListenerQueries;
import dev.corrosion.http.ApiExtension.Call;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** {@code listeners} whose changes one instance handles, those with failures first, and {@code runs}: the instances of one of them. */
final class ListenerList {

    private record Listener(String name, long handled, long failed) {}

    private record Run(String listener, @Nullable String node, long since) {}

    private final Database database;
    private final Supplier<NodeStatus> status;

    /** Counting a million handled rows takes some tenths of a second. */
    private final Supplier<List<Listener>> counted = new Recent<>(Duration.ofSeconds(2), this::count);

    ListenerList(Database database, Supplier<NodeStatus> status) {
        this.database = database;
        this.status = status;
    }

    /** Returns whether the application has declared the tables of such listeners. */
    static boolean isPresent(NodeStatus status) {
        return status.tables().contains(DeliveryTables.FAILED);
    }

    Fields listeners(Call call) {
        Map<String, Long> running =
                runs().stream().collect(Collectors.groupingBy(Run::listener, Collectors.counting()));
        List<Listener> found = counted.get().stream()
                .filter(listener -> Page.matches(call, listener.name()))
                .sorted(Comparator.comparing(listener -> listener.failed() == 0))
                .toList();
        return Page.of(found, call, listener -> new Fields()
                .with("name", listener.name())
                .with("instances", running.getOrDefault(listener.name(), 0L))
                .with("handled", listener.handled())
                .with("failed", listener.failed()));
    }

    /** Parameter: {@code listener}. */
    Fields runs(Call call) {
        String listener = Page.text(call, "listener");
        List<Run> found = runs().stream()
                .filter(run -> run.listener().equals(listener) && Page.matches(call, run.node()))
                .toList();
        return Page.of(found, call, run -> new Fields().with("node", run.node()).with("since", run.since()));
    }

    private List<Listener> count() {
        return isPresent(status.get())
                ? database.query(
                        ListenerQueries.LISTENERS,
                        row -> new Listener(row.getString("listener"), row.getLong("handled"), row.getLong("failed")))
                : List.of();
    }

    private List<Run> runs() {
        return isPresent(status.get())
                ? database.query(
                        ListenerQueries.INSTANCES,
                        row -> new Run(row.getString("listener"), row.getString("node"), row.getLong("since")))
                : List.of();
    }
}
