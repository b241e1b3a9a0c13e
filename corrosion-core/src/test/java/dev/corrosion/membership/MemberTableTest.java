package dev.corrosion.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.protocol.membership.MemberRecord;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class MemberTableTest {

    private static final Member.State[] STATES = Member.State.values();

    private final Random random = new Random(3);
    private final MemberTable table = new MemberTable(random);

    @Test
    void agreesWithModelAfterRandomUpdates() {
        Map<ActorId, MemberRecord> expected = new HashMap<>();
        Map<ActorId, Long> since = new HashMap<>();
        for (int step = 0; step < 20_000; step++) {
            MemberRecord member = member(random.nextInt(40), random.nextInt(1000), STATES[random.nextInt(4)]);
            table.put(member, step);
            expected.put(member.id(), member);
            since.put(member.id(), (long) step);
            if (random.nextInt(10) == 0) {
                long deadline = (long) step - random.nextInt(200);
                List<ActorId> old = expected.values().stream()
                        .filter(gone -> !gone.isPresent() && since.getOrDefault(gone.id(), 0L) < deadline)
                        .map(MemberRecord::id)
                        .toList();
                assertThat(table.forgetGoneBefore(deadline).stream().map(MemberRecord::id))
                        .containsExactlyInAnyOrderElementsOf(old);
                old.forEach(expected::remove);
            }
            check(expected);
        }
    }

    private void check(Map<ActorId, MemberRecord> expected) {
        List<MemberRecord> present =
                expected.values().stream().filter(MemberRecord::isPresent).toList();
        assertThat(new HashSet<>(table.all())).isEqualTo(new HashSet<>(expected.values()));
        assertThat(table.clusterSize()).isEqualTo(1 + present.size());
        assertThat(table.digest())
                .isEqualTo(present.stream().mapToLong(MemberTable::digest).sum());
        assertThat(table.hasAlive())
                .isEqualTo(present.stream().anyMatch(member -> member.state() == Member.State.ALIVE));
        assertThat(table.present()).containsExactlyInAnyOrderElementsOf(present);
        MemberRecord down = table.chooseDown();
        assertThat(down == null)
                .isEqualTo(expected.values().stream().noneMatch(member -> member.state() == Member.State.DOWN));
    }

    private static MemberRecord member(int number, long incarnation, Member.State state) {
        return new MemberRecord(
                new ActorId(new UUID(number, number)),
                "n" + number,
                "",
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 1000 + number),
                1,
                incarnation,
                state);
    }
}
