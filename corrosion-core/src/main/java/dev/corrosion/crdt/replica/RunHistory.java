package dev.corrosion.crdt.replica;

import java.util.List;
import java.util.stream.Stream;

/**
 * The last runs of a database under its identity, by which it recognizes those of a copy (rule V9).
 *
 * @param starts when they began, in milliseconds since 1970
 * @param fork version after which a copy may have used the same numbers; {@link #CHECKED} if a peer knew of no copy in the last run
 */
record RunHistory(List<Long> starts, long fork) {

    static final long CHECKED = -1;
    static final RunHistory NONE = new RunHistory(List.of(), CHECKED);

    /** Keeps the {@link ActorFile} within its size limit, which the previous release checks too. */
    private static final int MAX_RUNS = 16;

    static RunHistory parse(String text) {
        List<Long> numbers = Stream.of(text.split(" ", -1)).map(Long::valueOf).toList();
        return new RunHistory(numbers.subList(1, numbers.size()), numbers.get(0));
    }

    String text() {
        StringBuilder text = new StringBuilder().append(fork);
        for (long start : starts) {
            text.append(' ').append(start);
        }
        return text.toString();
    }

    RunHistory withFork(long version) {
        return new RunHistory(starts, version);
    }

    /** Drops the earliest start if there are too many, even if the clock was set back, so that no later run is forgotten. */
    RunHistory withStart(long millis) {
        return new RunHistory(
                Stream.concat(starts.stream().sorted().skip(starts.size() < MAX_RUNS ? 0 : 1), Stream.of(millis))
                        .toList(),
                fork);
    }
}
