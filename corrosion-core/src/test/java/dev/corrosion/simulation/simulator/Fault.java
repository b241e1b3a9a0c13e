package dev.corrosion.simulation.simulator;

import java.util.EnumSet;
import java.util.Random;
import java.util.Set;

/** Kinds of faults. */
public enum Fault {
    LOSS,
    DUPLICATION,
    REORDERING,
    PARTITION,
    ONE_WAY_PARTITION,
    CLOGGED_LINK,
    CLOCK_SKEW,
    POWER_FAILURE,
    PROCESS_CRASH,
    RESTART,
    LONG_ABSENCE,
    SLOW_DISK,
    FULL_DISK,
    PAUSE,
    JOIN,
    OLD_COPY,
    EMPTY_DISK,

    /** Not in a {@link #mix}, since it needs a longer history: a scenario adds it. */
    STALLED_DISK;

    /**
     * Selects the faults of one world: one kind, few or many, since some bugs show only with one kind alone and others
     * only with many (swarm testing).
     */
    public static Set<Fault> mix(Random random) {
        Set<Fault> mix = EnumSet.noneOf(Fault.class);
        Fault[] all = EnumSet.complementOf(EnumSet.of(STALLED_DISK)).toArray(Fault[]::new);
        int wanted = random.nextInt(4) == 0 ? 1 : 1 + random.nextInt(all.length);
        while (mix.size() < wanted) {
            mix.add(all[random.nextInt(all.length)]);
        }
        return mix;
    }
}
