package dev.corrosion.node.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.node.runtime.VirtualEventLoop;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.membership.PushPull;
import dev.corrosion.protocol.membership.SwimPacket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MembershipInboxTest {

    private static final ActorId PEER = new ActorId(new UUID(1, 1));
    private static final MemberRecord RECORD = new MemberRecord(
            PEER, "peer", "", new InetSocketAddress(InetAddress.getLoopbackAddress(), 1), 1, 1, Member.State.ALIVE);
    private static final PushPull LARGE_VIEW = new PushPull(RECORD, 0, Collections.nCopies(1200, RECORD));
    private static final SwimPacket PING = new SwimPacket(RECORD, new SwimPacket.Ping(1, PEER), List.of());

    private final VirtualEventLoop loop = new VirtualEventLoop();
    private final MembershipInbox inbox = new MembershipInbox(loop);
    private final AtomicInteger handled = new AtomicInteger();

    @Test
    void acceptsProbesAndFurtherViewsWhileALargeViewWaits() {
        assertThat(inbox.offer(PEER, PING, handled::incrementAndGet)).isTrue();
        assertThat(inbox.offer(PEER, LARGE_VIEW, handled::incrementAndGet)).isTrue();
        assertThat(inbox.offer(PEER, PING, handled::incrementAndGet)).isTrue();
        assertThat(inbox.offer(PEER, LARGE_VIEW, handled::incrementAndGet)).isTrue();

        loop.advance(Duration.ofMillis(1));

        assertThat(handled).hasValue(4);
    }

    @Test
    void boundsTheViewsOfAPeerUntilTheyAreHandled() {
        long accepted = IntStream.range(0, 20)
                .filter(i -> inbox.offer(PEER, LARGE_VIEW, handled::incrementAndGet))
                .count();

        assertThat(accepted).isEqualTo(13);
        assertThat(inbox.offer(PEER, PING, handled::incrementAndGet)).isTrue();
        loop.advance(Duration.ofMillis(1));
        assertThat(inbox.offer(PEER, LARGE_VIEW, handled::incrementAndGet)).isTrue();
    }
}
