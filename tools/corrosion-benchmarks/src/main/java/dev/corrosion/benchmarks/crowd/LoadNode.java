package dev.corrosion.benchmarks.crowd;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.benchmarks.support.Answers;
import dev.corrosion.benchmarks.support.Nodes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** A process with one node, which writes a load or notes when its subscriber sees the transactions. */
public final class LoadNode implements Answers.Answerer {

    public static final String COMMAND = "load-node";

    private static final String SCHEMA =
            Load.TABLE + "; CREATE TABLE progress (id INTEGER PRIMARY KEY NOT NULL, number INTEGER)";

    private final Path directory;

    /** By the number of a transaction, when the subscriber got it. Transactions that were overwritten may be missing. */
    private final NavigableMap<Long, Long> seen = new ConcurrentSkipListMap<>();

    private @Nullable Corrosion node;

    public LoadNode(Path directory) {
        this.directory = directory;
    }

    @Override
    public String answer(String question, List<String> words) throws IOException, InterruptedException {
        int number = Integer.parseInt(words.get(0));
        return switch (question) {
            case "open" -> open(number, Integer.parseInt(words.get(1)), words.subList(2, words.size()));
            case "members" -> Nodes.awaitMembers(Nodes.opened(node), number);
            case "write" -> write(number, Load.valueOf(words.get(1)));
            case "seen" -> seen(number);
            default -> throw new IllegalArgumentException("unknown request " + question);
        };
    }

    private String open(int region, int roundTripMillis, List<String> secretAndSeed) throws IOException {
        CorrosionOptions.Builder options = Nodes.options(directory, SCHEMA, secretAndSeed);
        new RegionDelays(2, roundTripMillis / 2).place(options, region);
        Corrosion opened = Corrosion.open(options.build());
        opened.subscribe(Statement.of("SELECT id, number FROM progress"), SubscriptionOptions.DEFAULT)
                .ofType(SubscriptionEvent.RowChange.class)
                .subscribe(change -> seen.put(change.row().getLong("number"), System.nanoTime()));
        node = opened;
        return Nodes.address(opened);
    }

    /** Returns the times of the commits. */
    private String write(int count, Load load) {
        List<String> committed = new ArrayList<>();
        long begun = System.nanoTime();
        for (int number = 1; number <= count; number++) {
            Nodes.sleepUntil(begun + load.interval().multipliedBy(number).toNanos());
            List<Statement> statements = new ArrayList<>(load.transaction(number));
            statements.add(Statement.of(
                    "INSERT INTO progress VALUES (1, ?) ON CONFLICT DO UPDATE SET number = excluded.number", number));
            Nodes.opened(node).write(statements.toArray(Statement[]::new));
            committed.add(Long.toString(System.nanoTime()));
        }
        return String.join(" ", committed);
    }

    /** Returns for each transaction when the subscriber got it or a later one. */
    private String seen(long count) throws InterruptedException {
        Nodes.await(() -> seen.containsKey(count));
        return LongStream.rangeClosed(1, count)
                .mapToObj(number -> Objects.requireNonNull(seen.ceilingEntry(number))
                        .getValue()
                        .toString())
                .collect(Collectors.joining(" "));
    }
}
