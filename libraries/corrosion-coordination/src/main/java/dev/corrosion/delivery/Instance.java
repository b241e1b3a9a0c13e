package dev.corrosion.delivery;

import dev.corrosion.Row;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What an instance of a listener tells the others, as a row of {@code corrosion_listeners}.
 *
 * @param run identity of this run of the listener
 * @param started time at which its node was opened, which tells whether the row is of the node's present run
 * @param query number of its query; of several queries, only the one that was started last and its other {@link Sides} are served
 * @param shape number of its query without the values of the parameters; 0 if there are none, or if its release knows no sides
 * @param accepted runs of the instances whose rows it leaves alone from now on
 * @param busy rows that it is still handling although they belong to others
 * @param leaving whether it begins nothing any more
 * @param versions its latest transactions, which others need before they take over rows from it
 */
record Instance(
        String run,
        long started,
        int query,
        int shape,
        Set<String> accepted,
        Set<String> busy,
        boolean leaving,
        List<Long> versions) {

    /** Bit in {@code query} that says that the instance saves undelivered rows and writes {@link Receipts}. Jobs do neither. */
    static final int KEEPS = 1 << 24;

    /** Begins the word in the column {@code accepted} that holds the shape. Readers ignore words that are no runs. */
    private static final String SHAPE = "=";

    Instance {
        accepted = Set.copyOf(accepted);
        busy = Set.copyOf(busy);
        versions = List.copyOf(versions);
    }

    static Instance of(Row row) {
        Set<String> accepted = words(row, "accepted");
        return new Instance(
                String.valueOf(row.get("run")),
                row.getLong("started"),
                (int) row.getLong("query"),
                accepted.stream()
                        .filter(word -> word.startsWith(SHAPE))
                        .mapToInt(word -> Integer.parseInt(word.substring(SHAPE.length())))
                        .findFirst()
                        .orElse(0),
                accepted,
                Set.copyOf(KeyText.texts(row, "busy")),
                row.getBoolean("leaving"),
                words(row, "versions").stream().map(Long::valueOf).toList());
    }

    private static Set<String> words(Row row, String column) {
        return Arrays.stream(String.valueOf(row.get(column)).split(" "))
                .filter(word -> !word.isEmpty())
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    String acceptedText() {
        return Stream.concat(accepted.stream(), shape == 0 ? Stream.empty() : Stream.of(SHAPE + shape))
                .sorted()
                .collect(Collectors.joining(" "));
    }

    String busyText() {
        return KeyText.encode(busy.stream().sorted().toList());
    }

    String versionsText() {
        return versions.stream().map(String::valueOf).collect(Collectors.joining(" "));
    }

    boolean keeps() {
        return (query & KEEPS) != 0;
    }

    /** Returns whether it has left for good: others have nothing to wait for. */
    boolean hasLeft() {
        return leaving && busy.isEmpty();
    }
}
