package dev.corrosion.membership;

import dev.corrosion.internal.BackOff;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** Joins the cluster through seed nodes, and finds other parts of a partitioned cluster. */
final class SeedDiscovery {

    /** Pause before the seed nodes are tried again while no member is known. */
    private static final BackOff RETRY = new BackOff(Duration.ofMillis(200), Duration.ofSeconds(10));

    private final LocalMember self;
    private final MemberTable members;
    private final ViewExchange views;
    private final EffectCollector outbox;
    private final RandomGenerator random;
    private long attempts;

    SeedDiscovery(
            LocalMember self, MemberTable members, ViewExchange views, EffectCollector outbox, RandomGenerator random) {
        this.self = self;
        this.members = members;
        this.views = views;
        this.outbox = outbox;
        this.random = random;
    }

    void retryDue() {
        long wait = RETRY.last().toNanos();
        if (members.hasAlive()) {
            attempts = 0;
        } else {
            outbox.add(new SwimEffect.ResolveSeeds());
            wait = RETRY.after(attempts++).toNanos();
        }
        // Jitter keeps nodes that were started together from retrying in step.
        outbox.timer(new SwimTimer.SeedRetry(), wait + random.nextLong(1 + wait / 4));
    }

    /** Two parts that never met, or have forgotten each other, have only their seed nodes in common. */
    void seekOtherParts() {
        if (members.hasAlive()) {
            outbox.add(new SwimEffect.ResolveSeeds());
        }
    }

    /**
     * A node without members asks all seed nodes; otherwise it asks one that is not a member, since that may belong to
     * another part.
     */
    void resolved(List<InetSocketAddress> addresses) {
        List<InetSocketAddress> strangers = new ArrayList<>(addresses);
        strangers.remove(self.address());
        strangers.removeIf(members::isPresentAt);
        if (members.hasAlive() && !strangers.isEmpty()) {
            views.ask(strangers.get(random.nextInt(strangers.size())));
        } else {
            strangers.forEach(views::ask);
        }
    }
}
