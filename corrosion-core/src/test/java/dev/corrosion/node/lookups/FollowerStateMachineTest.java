package dev.corrosion.node.lookups;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.node.lookups.FollowerStateMachine.Ask;
import dev.corrosion.node.lookups.FollowerStateMachine.Effect;
import dev.corrosion.node.lookups.FollowerStateMachine.Facts;
import dev.corrosion.node.lookups.FollowerStateMachine.Finish;
import dev.corrosion.node.lookups.FollowerStateMachine.ReturnToOwnCopy;
import dev.corrosion.node.lookups.FollowerStateMachine.Search;
import dev.corrosion.protocol.sync.LookupMessage;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class FollowerStateMachineTest {

    private static final ActorId SELF = new ActorId(new UUID(0, 1));
    private static final ActorId SOURCE = new ActorId(new UUID(0, 2));
    private static final ActorId FORGOTTEN = new ActorId(new UUID(0, 3));

    private final Map<ActorId, ActorVersions> own =
            new HashMap<>(Map.of(SELF, upTo(9), SOURCE, upTo(5), FORGOTTEN, upTo(1)));
    private FollowerStateMachine machine = new FollowerStateMachine(SELF, new Random(1), null, 0);
    private boolean behind = true;
    private long ownRequired;
    private long now;

    private static ActorVersions upTo(long version) {
        return new ActorVersions(version, RangeSet.EMPTY);
    }

    private static Map<ActorId, RangeSet> ofSource(long first, long last) {
        return Map.of(SOURCE, RangeSet.EMPTY.plus(first, last));
    }

    private Facts facts() {
        return new Facts(behind, ownRequired, List.of(List.of(SOURCE)), () -> own, SOURCE::equals);
    }

    private List<Effect> tick() {
        now += Duration.ofMillis(100).toNanos();
        return machine.tick(facts(), now);
    }

    private void answer(long version) {
        machine.answered(new LookupMessage.End(false, Map.of(SOURCE, upTo(version)), Map.of()), now);
    }

    @Test
    void showsNoCopyThatTheOwnOneHasOvertaken() {
        assertThat(tick()).containsExactly(new Ask(SOURCE, 1, 0, ofSource(1, 5)));
        own.put(SOURCE, upTo(7));
        answer(6);
        assertThat(machine.mayShowCopy(facts())).isFalse();

        assertThat(tick()).containsExactly(new Ask(SOURCE, 2, 1, ofSource(7, 7)));
        answer(7);
        assertThat(machine.mayShowCopy(facts())).isTrue();
    }

    @Test
    void returnsWithAllShownVersionsAndThenFinishes() {
        tick();
        answer(8);
        machine.copyShown();
        behind = false;
        own.put(SOURCE, upTo(5).applied(7, 9));
        assertThat(tick()).hasOnlyElementsOfType(Ask.class);
        own.put(SOURCE, upTo(9));
        assertThat(tick()).containsExactly(new ReturnToOwnCopy());
        answer(9);
        assertThat(machine.mayShowCopy(facts())).isFalse();
        now += FollowerStateMachine.RETENTION.toNanos();
        assertThat(tick()).containsExactly(new Finish());
    }

    @Test
    void returnsWithoutUnrelatedVersions() {
        tick();
        machine.answered(new LookupMessage.End(true, Map.of(SOURCE, upTo(9)), ofSource(6, 8)), now);
        machine.copyShown();
        behind = false;
        assertThat(tick()).hasOnlyElementsOfType(Ask.class);
        own.put(SOURCE, upTo(5).applied(9, 9));
        assertThat(tick()).containsExactly(new ReturnToOwnCopy());
    }

    @Test
    void waitsForASourceWithTheLastOwnVersionThatIsNoLongerRecorded() {
        ownRequired = 9;
        tick();
        answer(5);
        assertThat(machine.mayShowCopy(facts())).isFalse();

        tick();
        machine.answered(new LookupMessage.End(false, Map.of(SELF, upTo(5).applied(9, 9)), Map.of()), now);
        assertThat(machine.mayShowCopy(facts())).isTrue();
    }

    @Test
    void reopenedNodeWaitsForWhatItsLookupsHaveShown() {
        machine = new FollowerStateMachine(SELF, new Random(1), Map.of(SOURCE, 8L), 0);
        behind = false;
        assertThat(tick()).containsExactly(new Ask(SOURCE, 1, 0, ofSource(1, 8)));
        now += FollowerStateMachine.SEARCH_DELAY.toNanos();
        assertThat(tick()).containsExactly(new Search(ofSource(6, 8)));
        machine.searched(ofSource(6, 8), now);
        assertThat(tick()).containsExactly(new ReturnToOwnCopy());
    }

    @Test
    void pausesLongerAfterEachRefusal() {
        int requests = 0;
        while (now < Duration.ofMinutes(1).toNanos()) {
            if (!tick().isEmpty()) {
                requests++;
                machine.failed(now);
            }
        }
        assertThat(requests).isBetween(20, 45);
    }
}
