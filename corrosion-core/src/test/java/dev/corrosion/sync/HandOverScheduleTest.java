package dev.corrosion.sync;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.protocol.sync.HandOverReply;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class HandOverScheduleTest {

    @Test
    void asksAnotherMemberWhenOneDropsOutAfterALongFetch() {
        ActorId stalled = new ActorId(new UUID(0, 1));
        List<ActorId> healthy = List.of(new ActorId(new UUID(0, 2)));
        HandOverSchedule handOver = new HandOverSchedule();
        for (int tick = 0; tick < 1000; tick++) {
            for (ActorId asked : handOver.tick(List.of(stalled))) {
                handOver.answered(asked, OptionalLong.of(1), new HandOverReply(false, true, false));
                handOver.ended(asked);
            }
        }

        assertThat(handOver.tick(healthy)).isEqualTo(healthy);
        assertThat(handOver.failure(healthy, false, true)).isEmpty();
    }
}
