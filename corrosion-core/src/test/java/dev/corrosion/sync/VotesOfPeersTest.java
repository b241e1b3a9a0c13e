package dev.corrosion.sync;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.Member.State;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class VotesOfPeersTest {

    @Test
    void peerThatHasNotNoticedAPartitionTakesNoVotes() {
        Quorum quorum = new Quorum();
        for (int i = 1; i < 40; i++) {
            ActorId member = new ActorId(new UUID(0, i));
            quorum.changed(member, State.ALIVE);
            quorum.changed(member, i < 19 ? State.ALIVE : State.DOWN);
        }

        quorum.follow(member -> true, 40);
        assertThat(quorum.hasMajority()).isFalse();

        quorum.follow(member -> true, 19);
        assertThat(quorum.hasMajority()).isTrue();
    }
}
