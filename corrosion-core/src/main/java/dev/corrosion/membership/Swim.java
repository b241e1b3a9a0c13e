package dev.corrosion.membership;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.membership.PushPull;
import dev.corrosion.protocol.membership.Rumor;
import dev.corrosion.protocol.membership.SwimPacket;
import dev.corrosion.protocol.membership.SwimPacket.Ack;
import dev.corrosion.protocol.membership.SwimPacket.Nack;
import dev.corrosion.protocol.membership.SwimPacket.Ping;
import dev.corrosion.protocol.membership.SwimPacket.PingRequest;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * SWIM state machine of one node with the Lifeguard extensions.
 *
 * <p>States of a member and their transitions:
 *
 * <pre>
 *   ALIVE                -> UNCONFIRMED  one other node accuses it or lists it as down; it is still shown as ALIVE
 *   ALIVE, UNCONFIRMED   -> SUSPECT      a probe of this node has failed, or those of two other nodes have
 *   UNCONFIRMED, SUSPECT -> ALIVE        refuted with a higher incarnation
 *   UNCONFIRMED          -> UNCONFIRMED  timeout: this node probes the member itself
 *   SUSPECT              -> DOWN         timeout
 *   any                  -> LEFT         has left the cluster
 *   DOWN                 -> LEFT         a node of another cluster has its address, or the platform no longer lists it
 *   DOWN, LEFT           -> ALIVE        only with a higher incarnation: a refutation or a new run
 * </pre>
 *
 * <p>On the wire, UNCONFIRMED is SUSPECT too. {@link Suspicions.Evidence} tells them apart.
 *
 * <p>A node that is accused raises its incarnation and announces that it is alive. A node that receives a message from
 * a member that it considers suspect or down tells that member, so that it can refute.
 *
 * <p>Not thread-safe: one owner calls {@link #on}. Time is in nanoseconds of any origin.
 */
public final class Swim {

    private final SwimConfig config;
    private final RandomGenerator random;
    private final LocalMember self;
    private final RepairBudget budget;
    private final LocalHealth health;
    private final MemberTable members;
    private final Suspicions suspicions = new Suspicions();
    private final Neighbours neighbours;
    private final EffectCollector outbox;
    private final Refutation refutation;
    private final MembershipUpdates news;
    private final Prober probing;
    private final IndirectPings relays;
    private final ViewExchange views;
    private final SeedDiscovery seeds;
    private final RegionAssignment regions;

    public Swim(SwimConfig config, MemberRecord self, RoundTrips roundTrips, RandomGenerator random) {
        this(config, Lifeguard.ON, self, roundTrips, random);
    }

    Swim(SwimConfig config, Lifeguard lifeguard, MemberRecord record, RoundTrips roundTrips, RandomGenerator random) {
        this.config = config;
        this.random = random;
        members = new MemberTable(random);
        budget = new RepairBudget(config, lifeguard, () -> members.clusterSize() - 1, random);
        health = new LocalHealth(lifeguard, config.options(), budget);
        long firstNumber = random.nextLong() >>> Short.SIZE;
        self = new LocalMember(record);

        neighbours = new Neighbours(record.id(), members, budget, random);
        outbox = new EffectCollector(config, self, members, neighbours, health);
        refutation = new Refutation(config, self, outbox);
        news = new MembershipUpdates(config, lifeguard, self, members, suspicions, refutation, health, budget, outbox);
        probing = new Prober(
                config, members, neighbours, suspicions, news, health, budget, roundTrips, outbox, firstNumber);
        relays = new IndirectPings(config, members, neighbours, roundTrips, outbox, firstNumber);
        views = new ViewExchange(config, self, members, neighbours, news, budget, outbox);
        seeds = new SeedDiscovery(self, members, views, outbox, random);
        regions = new RegionAssignment(self, members, health, outbox, random);
    }

    /** Handles an event and returns the effects to carry out, in order. */
    public List<SwimEffect> on(SwimEvent event, long now) {
        budget.advance(now);
        if (event instanceof SwimEvent.Start start) {
            start(start.remembered(), now);
        } else if (self.hasLeft() || isOfBanned(event)) {
            return List.of();
        } else if (event instanceof SwimEvent.Banned banned) {
            news.ban(banned.ids(), now);
        } else if (event instanceof SwimEvent.PacketReceived received) {
            receive(received.packet(), now);
        } else if (event instanceof SwimEvent.TimerFired fired) {
            fired(fired.timer(), now);
        } else if (event instanceof SwimEvent.StreamPinged pinged) {
            streamPinged(pinged.packet(), now);
        } else if (event instanceof SwimEvent.ViewRequested requested) {
            if (!refutation.isRival(requested.view().from())) {
                views.requested(requested.view(), now);
            } else { // so that the sender learns about this node
                outbox.add(new SwimEffect.Answer(new PushPull(self.record(), 0, List.of())));
            }
        } else if (event instanceof SwimEvent.ViewReceived received) {
            if (!refutation.isRival(received.view().from())) {
                views.received(received.view(), now);
            }
        } else if (event instanceof SwimEvent.SeedsResolved resolved) {
            seeds.resolved(resolved.addresses());
        } else if (event instanceof SwimEvent.Replaced replaced) {
            MemberRecord member = members.get(replaced.member());
            if (member != null && member.state() == Member.State.DOWN) {
                news.hear(member.with(Member.State.LEFT), now);
            }
        } else if (event instanceof SwimEvent.Linked linked) {
            probing.linked(linked.member(), now);
        } else if (event instanceof SwimEvent.LinkSilent silent) {
            probing.linkSilent(silent.member());
        } else if (event instanceof SwimEvent.Measured measured) {
            regions.measured(measured.address(), measured.nanos());
        } else if (event instanceof SwimEvent.Moved moved) {
            self.moveTo(moved.address());
            announceSelf();
        } else if (event instanceof SwimEvent.Writable writable) {
            self.setWritable(writable.canWrite());
            announceSelf();
        } else if (event instanceof SwimEvent.Leave) {
            leave(now);
        }
        probing.lookForFurtherFailures(now);
        probing.reconnect(now);
        views.compareWhenSettled(now);
        return outbox.drain(now);
    }

    private void announceSelf() {
        outbox.tell(new Rumor(self.record()));
        outbox.add(new SwimEffect.SelfChanged(self.record()));
    }

    private boolean isOfBanned(SwimEvent event) {
        if (event instanceof SwimEvent.PacketReceived received) {
            return news.isBanned(received.packet().from());
        }
        if (event instanceof SwimEvent.StreamPinged pinged) {
            return news.isBanned(pinged.packet().from());
        }
        if (event instanceof SwimEvent.ViewRequested requested) {
            return news.isBanned(requested.view().from());
        }
        return event instanceof SwimEvent.ViewReceived received
                && news.isBanned(received.view().from());
    }

    public MemberRecord self() {
        return self.record();
    }

    /** Returns all known members without this node, including gone ones. */
    public Collection<MemberRecord> members() {
        return members.all().stream().map(suspicions::shown).toList();
    }

    /** Returns the members with which this node exchanges probes and rumors. */
    public List<MemberRecord> neighbours() {
        return neighbours.onRings();
    }

    /** Returns the members to which the {@link RepairBudget} has not opened a link yet. */
    public Set<ActorId> deferred() {
        return budget.deferred();
    }

    /** Returns whether the network has room for checks that can wait. */
    public boolean hasRoom() {
        return budget.hasRoom();
    }

    /** Returns the factor by which this node slows down while it is short of processor time or bandwidth, at least 1. */
    public double healthMultiplier() {
        return health.multiplier();
    }

    /** Returns the part of that factor which a shortage of processor time causes, at least 1. */
    public double lag() {
        return health.lag();
    }

    private void start(List<MemberRecord> remembered, long now) {
        regions.start(remembered);
        outbox.add(new SwimEffect.SelfChanged(self.record()));
        // It is unknown who is still there: all start as suspects, which answer, refute or go down, and each gets
        // its turn in the probe round.
        long period = config.options().probeInterval().toNanos();
        long patience = config.suspicionNanos(1 + remembered.size()) + period * remembered.size();
        remembered.forEach(member -> news.remember(member, patience, now));
        neighbours.choose(config.options().indirectProbes(), false).forEach(member -> views.ask(member.address()));
        probing.startPeriod(
                random.nextLong(1 + config.watchNanos(1)), now); // nodes that start together do not probe in step
        views.startPeriod(random.nextDouble());
        seeds.retryDue();
    }

    private void receive(SwimPacket packet, long now) {
        MemberRecord from = packet.from();
        if (refutation.isRival(from)) {
            // Answered all the same, so that the sender learns about this node.
            if (packet.body() instanceof Ping ping) {
                outbox.send(from.address(), new Ack(ping.probe(), self.id()));
            }
            return;
        }
        hear(packet, now);
        if (packet.body() instanceof Ping ping) {
            if (ping.target().equals(self.id())) {
                outbox.send(from, new Ack(ping.probe(), self.id()));
            }
        } else if (packet.body() instanceof Ack ack) {
            probing.answered(from, ack, now);
            relays.answered(ack);
        } else if (packet.body() instanceof PingRequest request) {
            relays.asked(from, request);
        } else if (packet.body() instanceof Nack nack) {
            probing.notReached(from.id(), nack);
        }
    }

    private void streamPinged(SwimPacket packet, long now) {
        if (refutation.isRival(packet.from())) {
            return;
        }
        hear(packet, now);
        if (packet.body() instanceof Ping ping && ping.target().equals(self.id())) {
            Ack ack = new Ack(ping.probe(), self.id());
            outbox.add(new SwimEffect.Answer(outbox.packet(packet.from(), ack)));
        }
    }

    private void hear(SwimPacket packet, long now) {
        news.hearItself(packet.from(), now);
        probing.heard(packet.from().id(), now);
        for (Rumor rumor : packet.gossip()) {
            news.hear(rumor, now);
            outbox.knownBy(packet.from().id(), rumor);
        }

        outbox.correct(packet);
    }

    private void fired(SwimTimer timer, long now) {
        if (timer instanceof SwimTimer.ProbePeriod) {
            probing.periodDue(now);
        } else if (timer instanceof SwimTimer.ProbeTimeout late) {
            probing.timeoutDue(late, now);
        } else if (timer instanceof SwimTimer.RelayTimeout late) {
            relays.timeoutDue(late);
        } else if (timer instanceof SwimTimer.Suspicion suspicion) {
            probing.confirm(news.suspicionDue(suspicion, now), now);
        } else if (timer instanceof SwimTimer.FloodRound round) {
            outbox.roundDue(round, now);
        } else if (timer instanceof SwimTimer.ViewSettled) {
            views.settledDue(now);
        } else if (timer instanceof SwimTimer.PushPullPeriod) {
            views.periodDue(now);
            if (budget.allowsSearch()) {
                views.askDownMember();
                seeds.seekOtherParts();
            }
        } else if (timer instanceof SwimTimer.RegionPeriod) {
            regions.periodDue(budget.hasRoom(), now);
        } else if (timer instanceof SwimTimer.SeedRetry) {
            seeds.retryDue();
        } else if (timer instanceof SwimTimer.ClaimTimeout claim) {
            refutation.unanswered(claim);
        }
    }

    private void leave(long now) {
        self.leave();
        outbox.add(new SwimEffect.SelfChanged(self.record()));
        outbox.flood(now);
        neighbours.onRings().forEach(member -> outbox.send(member, new SwimPacket.Gossip()));
    }
}
