package dev.corrosion.node.tombstones;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.ledger.RangeSet;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What an epoch does about a member that is down. */
class TombstoneRuleTest {

    private static final long HOUR = Duration.ofHours(1).toMillis();
    private static final long DAY = 24 * HOUR;
    private static final ActorId SELF = new ActorId(new UUID(1, 1));
    private static final ActorId MEMBER = new ActorId(new UUID(2, 2));
    private static final Map<ActorId, ActorVersions> HERE = Map.of(SELF, new ActorVersions(5, RangeSet.EMPTY));
    private static final MemberPresence ALIVE = new MemberPresence(Set.of(MEMBER), Set.of(MEMBER), true);
    private static final MemberPresence DOWN = new MemberPresence(Set.of(MEMBER), Set.of(), true);
    private static final Horizon HORIZON = new Horizon(Map.of(SELF, 1L), Map.of());

    private final TombstoneRule rule = new TombstoneRule(SELF, HOUR, HORIZON, new TombstoneEpoch(Map.of(SELF, 5L), 0));

    private boolean collects(MemberPresence known, long now, long run) {
        return rule.collectable(rule.awaited(known, now, run, DAY), HERE, now) != null;
    }

    private void askWithoutThePoint() {
        rule.met(MEMBER);
        rule.asked(MEMBER, Map.of(SELF, new ActorVersions(4, RangeSet.EMPTY)), HORIZON, HERE, ALIVE);
    }

    @Test
    void strangerCountsUntilTheEpochIsAsOldAsAForgottenMember() {
        assertThat(collects(DOWN, DAY, HOUR)).isFalse();
        assertThat(collects(DOWN, DAY + HOUR, HOUR)).isTrue();
        assertThat(collects(ALIVE, DAY + HOUR, HOUR)).isFalse();
    }

    @Test
    void memberHasTimeToStartAfterAnOutageOfAll() {
        assertThat(collects(DOWN, 3 * DAY, Duration.ofMinutes(10).toMillis())).isFalse();
    }

    @Test
    void memberThatWasSeenToLackThePointCountsUntilItIsForgotten() {
        askWithoutThePoint();

        assertThat(collects(DOWN, 3 * DAY, 3 * DAY)).isFalse();
    }

    @Test
    void pushesOfAMemberThatWasDownAreNotMerged() {
        askWithoutThePoint();
        assertThat(rule.admits(MEMBER, () -> HERE)).isTrue();

        collects(DOWN, HOUR, HOUR);

        assertThat(rule.admits(MEMBER, () -> HERE)).isFalse();
    }
}
