package dev.corrosion.node.keys;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.protocol.membership.MemberRecord;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class KeySlotsTest {

    private static final ActorId ACTOR = new ActorId(new UUID(1, 2));

    private static MemberRecord member(long startedAt, Member.State state) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        return new MemberRecord(ACTOR, "", "", address, startedAt, startedAt, state);
    }

    @Test
    void aThousandRunsThatKnowOnlyTheEarlierOnesShareNoKey() {
        List<Long> runs = new Random(1).longs(1000).boxed().toList();
        List<KeySlots> all = IntStream.range(0, runs.size())
                .mapToObj(i -> new KeySlots(runs.get(i), runs.subList(0, i)))
                .toList();
        List<Long> keys = new ArrayList<>();

        for (KeySlots slots : all) {
            int before = keys.size();
            for (long tick = 0; tick < 40; tick++) {
                if (slots.at(tick) != KeySlots.NONE) {
                    keys.add((tick << KeySlots.BITS) | slots.at(tick));
                }
            }
            assertThat(keys.size()).as("each run gets some ticks").isGreaterThan(before);
        }

        assertThat(keys.stream().distinct().count()).isEqualTo(keys.size());
    }

    @Test
    void aNodeAvoidsAPresentRunHoweverManyOthersHaveEnded() {
        MemberRecord present = member(0, Member.State.ALIVE);
        long own = KeySlots.run(present) + 3072; // with the same fixed slot
        int taken = new KeySlots(own, List.of()).at(0);
        KnownRuns runs = new KnownRuns(own);
        runs.saw(present);

        IntStream.rangeClosed(1, KnownRuns.MAX_ABSENT + 1).forEach(start -> runs.saw(member(start, Member.State.LEFT)));

        assertThat(runs.slots(List.of(present)).at(0)).isNotEqualTo(taken);
        assertThat(runs.slots(List.of()).at(0))
                .as("once it is the oldest absent one")
                .isEqualTo(taken);
    }

    /** Nodes of different releases compute each other's slots. */
    @Test
    void theSlotsOfARunNeverChange() {
        long run = KeySlots.run(ACTOR, 1_800_000_000_000L);

        assertThat(List.of(new KeySlots(run, List.of()).at(7), new KeySlots(run, List.of(run + 3072)).at(7)))
                .containsExactly(2702, 3225);
    }
}
