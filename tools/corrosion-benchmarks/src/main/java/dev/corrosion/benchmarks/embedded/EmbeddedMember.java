package dev.corrosion.benchmarks.embedded;

import dev.corrosion.benchmarks.support.Answers;
import dev.corrosion.benchmarks.support.Nodes;
import dev.corrosion.benchmarks.support.Parallel;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Process with one member of a {@link SharedMap}. */
public final class EmbeddedMember implements Answers.Answerer {

    public static final String CORROSION_COMMAND = "embedded-corrosion";
    public static final String HAZELCAST_COMMAND = "embedded-hazelcast";

    private static final int KEYS = 1000;

    private final Function<List<String>, SharedMap> opener;
    private final AtomicLong writes = new AtomicLong();
    private final Queue<Long> delays = new ConcurrentLinkedQueue<>();

    /** Delays are recorded for the writes from this time on. */
    private volatile long recordedFrom = Long.MAX_VALUE;

    private @Nullable SharedMap map;

    private EmbeddedMember(Function<List<String>, SharedMap> opener) {
        this.opener = opener;
    }

    public static EmbeddedMember ofCorrosion(Path directory) {
        return new EmbeddedMember(words -> new CorrosionMap(directory, words));
    }

    public static EmbeddedMember ofHazelcast() {
        return new EmbeddedMember(HazelcastMap::new);
    }

    @Override
    public String answer(String question, List<String> words) throws InterruptedException {
        switch (question) {
            case "open" -> {
                map = opener.apply(words);
                return Nodes.opened(map).address();
            }
            case "await-others" -> Nodes.opened(map).awaitOthers(Integer.parseInt(words.get(0)));
            case "listen" -> Nodes.opened(map).listen(this::heard);
            case "record" -> recordedFrom = System.nanoTime();
            case "delays" -> {
                return delays(Integer.parseInt(words.get(0)));
            }
            case "paced" -> writePaced(Integer.parseInt(words.get(0)), Integer.parseInt(words.get(1)));
            case "unpaced" -> {
                return Long.toString(writeUnpaced(Integer.parseInt(words.get(0)), Integer.parseInt(words.get(1))));
            }
            default -> throw new IllegalArgumentException("unknown request");
        }
        return "ok";
    }

    private void heard(long time) {
        if (time >= recordedFrom) {
            delays.add(System.nanoTime() - time);
        }
    }

    /** Waits for so many writes, and ends the recording. */
    private String delays(int count) throws InterruptedException {
        Nodes.await(() -> delays.size() >= count);
        recordedFrom = Long.MAX_VALUE;
        String all = delays.stream().map(String::valueOf).collect(Collectors.joining(" "));
        delays.clear();
        return all;
    }

    private void writePaced(int rate, int seconds) {
        long start = System.nanoTime();
        for (long i = 0; i < (long) rate * seconds; i++) {
            Nodes.sleepUntil(start + TimeUnit.SECONDS.toNanos(i) / rate);
            write();
        }
    }

    /** Returns the writes per second. */
    private long writeUnpaced(int threads, int seconds) {
        long before = writes.get();
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        Parallel.run(threads, number -> {
            while (System.nanoTime() - end < 0) {
                write();
            }
        });
        return (writes.get() - before) / seconds;
    }

    private void write() {
        Nodes.opened(map).put("key-" + (writes.getAndIncrement() % KEYS), System.nanoTime());
    }
}
