package dev.corrosion.benchmarks.embedded;

import java.util.function.LongConsumer;

/** One member of a replicated map, whose values are a time and a text. */
interface SharedMap {

    String TEXT = "t".repeat(100);

    /** Returns the address by which others join. */
    String address();

    void awaitOthers(int count) throws InterruptedException;

    void put(String key, long time);

    /** Reports the time of each value that is written from now on. */
    void listen(LongConsumer times);
}
