package dev.corrosion.node.antientropy;

import dev.corrosion.ActorId;
import dev.corrosion.broadcast.Routes;
import dev.corrosion.feature.Payload;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.node.runtime.MemberView;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.sync.FetchNotice;
import dev.corrosion.sync.SyncEvent;
import dev.corrosion.sync.VersionSets;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Lets the members of a region share one large fetch from another region. A ledger does not show how large versions are, so each member begins
 * its own fetch, and tells its neighbours in the region once that proves large. They wait, and then fetch from that member. If several members
 * have told each other, the one with the smallest actor ID goes on. On the event loop.
 */
final class FetchNotices {

    /** Estimated size of the changes from which a fetch is large. */
    static final long LARGE_BYTES = 32 << 10;

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);
    private static final int CHECKS_PER_NOTICE = 10;

    /** Time for which a notice holds unless it is repeated. */
    private static final Duration VALID = Duration.ofSeconds(5);

    /** Time for the comparison with a neighbour whose fetch has ended. */
    private static final Duration AFTER_END = Duration.ofSeconds(2);

    private record Notice(Map<ActorId, RangeSet> versions, long until) {}

    private final NodeContext context;
    private final MemberView members;
    private final Supplier<Map<ActorId, RangeSet>> unapplied;
    private final Consumer<SyncEvent> scheduler;
    private final Map<ActorId, Notice> received = new TreeMap<>();

    /** The versions of the large fetches of this node. */
    private final Map<ActorId, RangeSet> own = new TreeMap<>();

    private boolean checking;
    private int checks;

    /** @param unapplied returns the versions that this node is fetching or holds back */
    FetchNotices(
            NodeContext context,
            MemberView members,
            Supplier<Map<ActorId, RangeSet>> unapplied,
            Consumer<SyncEvent> scheduler) {
        this.context = context;
        this.members = members;
        this.unapplied = unapplied;
        this.scheduler = scheduler;
    }

    /** Records that the running fetch from a peer is large. */
    void provedLarge(ActorId peer) {
        Routes routes = members.neighbourhood().routes();
        if (members.members().stream().noneMatch(member -> member.isPresent() && routes.isFar(member.id()))) {
            return;
        }
        VersionSets.add(own, unapplied.get());
        send();
        checkLater();
        if (routes.isFar(peer)) { // a neighbour may have the versions already
            members.nearby().stream()
                    .limit(2)
                    .forEach(neighbour -> scheduler.accept(new SyncEvent.LackNoticed(neighbour.id())));
        }
    }

    void received(ActorId from, FetchNotice notice) {
        long now = context.loop().now();
        if (notice.versions().isEmpty()) {
            received.computeIfPresent(from, (id, last) -> new Notice(last.versions(), now + AFTER_END.toNanos()));
            scheduler.accept(new SyncEvent.LackNoticed(from));
        } else if (members.nearby().stream()
                .anyMatch(neighbour -> neighbour.id().equals(from))) {
            received.put(from, new Notice(notice.versions(), now + VALID.toNanos()));
            publish();
            checkLater();
        }
    }

    private void checkLater() {
        if (!checking) {
            checking = true;
            context.loop().schedule(CHECK_INTERVAL, this::check);
        }
    }

    private void check() {
        checking = false;
        if (!own.isEmpty()) {
            VersionSets.subtract(own, VersionSets.minus(own, unapplied.get()));
            if (own.isEmpty() || ++checks % CHECKS_PER_NOTICE == 0) {
                send();
            }
        }
        received.values().removeIf(notice -> context.loop().now() - notice.until() >= 0);
        publish();
        if (!own.isEmpty() || !received.isEmpty()) {
            checkLater();
        }
    }

    /** A node for which others wait never waits for a larger ID, so no two wait for each other. */
    private void publish() {
        Map<ActorId, RangeSet> awaited = new TreeMap<>();
        received.forEach((neighbour, notice) -> {
            if (own.isEmpty() || neighbour.compareTo(context.self()) < 0) {
                VersionSets.add(awaited, notice.versions());
            }
        });
        scheduler.accept(new SyncEvent.FetchedNearby(awaited));
    }

    private void send() {
        Payload notice = Wire.payload(new FetchNotice(own));
        members.nearby().forEach(neighbour -> context.transport().sendFrame(neighbour.address(), notice));
    }
}
