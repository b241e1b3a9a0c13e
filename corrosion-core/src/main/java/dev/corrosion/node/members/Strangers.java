package dev.corrosion.node.members;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.node.runtime.EventLoop;
import dev.corrosion.node.runtime.MemberView;
import dev.corrosion.node.runtime.RateLimitedLog;
import dev.corrosion.protocol.membership.MemberRecord;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the node that answers at an address may get messages. Addresses are reused, and a node of another cluster with the same
 * secret would take any message as an invitation. So a node that is no member gets messages only as a seed node. New nodes of this cluster
 * are not affected, since they introduce themselves. Thread-safe.
 */
final class Strangers implements MemberView.Listener {

    private static final QueuedLog log = new QueuedLog(Strangers.class);

    /** Time for which a name may still resolve to the address of a member that is gone: the JVM and CoreDNS each cache for 30 s. */
    static final Duration STALE_LOOKUPS = Duration.ofMinutes(1);

    private final ActorId self;
    private final EventLoop loop;
    private final MemberList members;
    private final Predicate<InetSocketAddress> isConfigured;
    private final Consumer<ActorId> replaced;
    private final RateLimitedLog lines;

    /** Addresses at which any node is accepted. Guarded by this, like the fields below. */
    private final Set<InetSocketAddress> seeds = new HashSet<>();

    /** When members have last had their addresses. */
    private final Map<InetSocketAddress, Long> vacatedAt = new HashMap<>();

    /** For each member, the stranger that was found at its address. */
    private final Map<ActorId, ActorId> found = new HashMap<>();

    /**
     * @param isConfigured whether an outdated lookup cannot lead to another cluster at this address: a seed node is configured with the
     *     very address, or the cluster has an ID
     * @param replaced called on the event loop with a member that is down, and whose address a stranger has
     */
    Strangers(
            ActorId self,
            EventLoop loop,
            MemberList members,
            Predicate<InetSocketAddress> isConfigured,
            Consumer<ActorId> replaced) {
        this.self = self;
        this.loop = loop;
        this.members = members;
        this.isConfigured = isConfigured;
        this.replaced = replaced;
        this.lines = new RateLimitedLog(log, RateLimitedLog.MAX_WARNINGS, loop::now);
    }

    /** See {@link dev.corrosion.transport.TransportListener#accepts}. */
    boolean accepts(InetSocketAddress address, ActorId node) {
        return node.equals(self) || members.find(node) != null || acceptsStranger(address, node);
    }

    private synchronized boolean acceptsStranger(InetSocketAddress address, ActorId stranger) {
        if (seeds.contains(address)) {
            return true;
        }
        for (MemberRecord member : members.records()) {
            if (member.address().equals(address) && member.state() != Member.State.LEFT) {
                found.put(member.id(), stranger);
                reportIfDown(member);
            }
        }
        return false;
    }

    private void reportIfDown(MemberRecord member) {
        ActorId stranger = member.state() == Member.State.DOWN ? found.remove(member.id()) : null;
        if (stranger != null && members.find(stranger) == null) {
            lines.info(
                    "Node {}, which is no member of this cluster, has the address {} of member {} now. It gets no messages",
                    stranger.shortId(),
                    member.address(),
                    member.name());
            loop.execute(() -> replaced.accept(member.id()));
        }
    }

    /** Replaces the addresses of the seed nodes by the result of a lookup. */
    synchronized void seedsResolved(List<InetSocketAddress> addresses) {
        expire();
        seeds.clear();
        seeds.addAll(addresses);
        vacatedAt.keySet().forEach(this::distrust);
        members.records().stream()
                .filter(MemberRecord::isPresentInThisRun)
                .forEach(member -> distrust(member.address()));
    }

    private void distrust(InetSocketAddress address) {
        if (!isConfigured.test(address)) {
            seeds.remove(address);
        }
    }

    private void expire() {
        long now = loop.now();
        vacatedAt.values().removeIf(at -> now - at >= STALE_LOOKUPS.toNanos());
    }

    @Override
    public synchronized void memberChanged(@Nullable MemberRecord before, MemberRecord after) {
        if (before != null
                && before.isPresentInThisRun()
                && !(after.isPresent() && after.address().equals(before.address()))) {
            expire();
            vacatedAt.put(before.address(), loop.now());
        }
        if (after.isPresentInThisRun()) {
            distrust(after.address());
        }
        if (after.state() == Member.State.ALIVE || after.state() == Member.State.LEFT) {
            found.remove(after.id());
        }
        reportIfDown(after);
    }
}
