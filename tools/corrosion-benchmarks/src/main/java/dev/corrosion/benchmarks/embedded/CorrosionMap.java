package dev.corrosion.benchmarks.embedded;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.benchmarks.support.Nodes;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongConsumer;

/** A table of a node with default settings. */
final class CorrosionMap implements SharedMap {

    private final Corrosion node;

    /** @param words secret, and seed node if there is one */
    CorrosionMap(Path directory, List<String> words) {
        node = Corrosion.open(
                Nodes.options(directory, "CREATE TABLE entries (k TEXT PRIMARY KEY, time INTEGER, text TEXT)", words)
                        .build());
    }

    @Override
    public String address() {
        return Nodes.address(node);
    }

    @Override
    public void awaitOthers(int count) throws InterruptedException {
        Nodes.awaitMembers(node, count);
    }

    @Override
    public void put(String key, long time) {
        node.write(Statement.of(
                "INSERT INTO entries VALUES (?, ?, ?) ON CONFLICT DO UPDATE SET time = excluded.time",
                key,
                time,
                TEXT));
    }

    @Override
    public void listen(LongConsumer times) {
        node.subscribe(Statement.of("SELECT k, time FROM entries"))
                .ofType(SubscriptionEvent.RowChange.class)
                .subscribe(change -> times.accept(change.row().getLong("time")));
    }
}
