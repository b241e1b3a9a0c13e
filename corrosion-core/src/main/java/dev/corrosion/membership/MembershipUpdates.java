package dev.corrosion.membership;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.MembershipOptions;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.membership.PushPull;
import dev.corrosion.protocol.membership.Rumor;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Merges membership updates from other members and from this node's own probes, and passes on what is new. */
final class MembershipUpdates {

    /** Nodes of a small cluster that probe a new suspect themselves, per required confirmation. */
    private static final int LOOKS_PER_CONFIRMATION = 2;

    /**
     * Maximum number of known members, including gone ones. At the limit the longest gone member is dropped; if none is
     * gone, new members are ignored, because a peer may invent any number of them.
     */
    static final int MAX_MEMBERS = 16_384;

    /** A busy machine delays long work, such as a garbage collection, many times more than a timer. */
    private static final int LAG_FACTOR = 64;

    private static final long MAX_LAG_PATIENCE = Duration.ofSeconds(30).toNanos();

    /** Share reserved for members that this node has heard from directly, which nobody can invent. */
    static final int RESERVED = 4096;

    private final SwimConfig config;
    private final Lifeguard lifeguard;
    private final LocalMember self;
    private final MemberTable members;

    private final Suspicions suspicions;
    private final Refutation refutation;
    private final LocalHealth health;
    private final EffectCollector outbox;
    private final RandomGenerator random;
    private Set<ActorId> banned = Set.of();

    MembershipUpdates(
            SwimConfig config,
            Lifeguard lifeguard,
            LocalMember self,
            MemberTable members,
            Suspicions suspicions,
            Refutation refutation,
            LocalHealth health,
            EffectCollector outbox,
            RandomGenerator random) {
        this.config = config;
        this.lifeguard = lifeguard;
        this.self = self;
        this.members = members;

        this.suspicions = suspicions;
        this.refutation = refutation;
        this.health = health;
        this.outbox = outbox;
        this.random = random;
    }

    /** Merges what a member says about itself. */
    void hearItself(MemberRecord said, long now) {
        hear(new Rumor(said), MAX_MEMBERS, true, now);
    }

    void hear(MemberRecord said, long now) {
        hear(new Rumor(said), now);
    }

    void hear(Rumor rumor, long now) {
        hear(rumor, MAX_MEMBERS - RESERVED, true, now);
    }

    /** Merges the view of another member. */
    void hear(PushPull view, long now) {
        boolean joining = !members.hasAlive();
        hearItself(view.from(), now);
        boolean large = members.isLarge()
                || view.members().stream().filter(MemberRecord::isPresent).count() >= MembershipOptions.SMALL;
        for (MemberRecord said : view.members()) {
            MemberRecord known = members.get(said.id());
            if (!large) {
                hear(said, now);
            } else if (isBanned(said) && said.state() == Member.State.ALIVE) {
                // Only the neighbours of a member see that its certificate is revoked. They stop probing it, so others
                // would keep it for ever.
                outbox.tell(new Rumor(said.with(Member.State.SUSPECT), self.id()));
            } else if (said.state() == Member.State.DOWN
                    && known != null
                    && known.isPresent()
                    && known.incarnation() > 0) {
                // After a partition, each side lists the other as down. A node that believed this would lose all its
                // neighbours.
                hear(said.with(Member.State.SUSPECT), now);
            } else {
                // What a joining node learns is no news to its neighbours. It passes on suspicions, to be told if they
                // are refuted.
                hear(new Rumor(said), MAX_MEMBERS - RESERVED, !joining || said.state() == Member.State.SUSPECT, now);
            }
        }
    }

    private void hear(Rumor rumor, int places, boolean passOn, long now) {
        MemberRecord said = rumor.member();
        if (said.id().equals(self.id())) {
            refutation.hear(said);
            return;
        }
        if (isBanned(said)) {
            return;
        }
        MemberRecord known = members.get(said.id());
        if (known == null && !said.isPresent()) {
            // An unknown member that is gone: stored, so that older updates about it are not believed, but not passed
            // on.
            if (members.size() < places) {
                become(null, said, now - config.options().retention().toNanos() / 2, now);
            }
        } else if (known == null ? hasPlace(places) : said.supersedes(known)) {
            become(known, said, now, now);
            if (passOn) {
                outbox.tell(
                        rumor,
                        said.state() != (known == null ? Member.State.ALIVE : known.state())
                                || (known != null && isRefutation(known, said)));
            }
            if (said.state() == Member.State.SUSPECT) {
                suspect(rumor, now);
            }
        } else if (known != null && said.state() == Member.State.SUSPECT && said.incarnation() == known.incarnation()) {
            confirm(rumor, now);
        }
    }

    private boolean hasPlace(int places) {
        if (members.size() < places) {
            return true;
        }
        MemberRecord gone = members.longestGone();
        if (gone != null) {
            members.remove(gone.id());
            forget(gone);
        }
        return gone != null;
    }

    private void forget(MemberRecord member) {
        suspicions.forget(member.id());
        outbox.forget(member);
    }

    /** Records that a member did not answer this node's probe. */
    void accuse(ActorId id, long now) {
        MemberRecord silent = members.get(id);
        if (silent != null && silent.isPresent()) {
            hear(new Rumor(silent.with(Member.State.SUSPECT), self.id()), now);
            suspicions.probed(id);
        }
    }

    /** Restores a member of the previous run as a suspect, with this much time to refute. It is not gossiped about. */
    void remember(MemberRecord member, long patience, long now) {
        if (member.id().equals(self.id()) || isBanned(member) || members.size() >= MAX_MEMBERS) {
            return;
        }
        if (!member.isPresent()) {
            become(null, member, now - config.options().retention().toNanos() / 2, now);
            return;
        }
        // Incarnation 0 is overridden by any other statement.
        become(null, member.with(Member.State.SUSPECT, 0), now, now);
        startTimer(member.id(), suspicions.open(member.id(), null, now, patience, patience, 0), now);
    }

    void suspicionDue(SwimTimer.Suspicion timer, long now) {
        MemberRecord member = members.get(timer.member());
        if (member == null || !suspicions.isDue(timer)) {
            return;
        }
        int size = members.clusterSize();
        long min = config.suspicionNanos(size);
        health.fires(now, timer.due(), config.probePeriodNanos(size) / 2, min);
        if (health.isRecovering(now)) {
            // The refutation may have arrived while this node was paused: probe it, and wait a little longer.
            suspicions.postpone(timer.member(), health.recoveredAt());
            if (!members.isLarge()) { // there, it would cost each paused node a handshake with each suspect
                suspicions.verify(timer.member());
            }
            startTimer(timer.member(), health.recoveredAt(), now);
            return;
        }
        long patientUntil =
                suspicions.began(timer.member()) + min + Math.min(LAG_FACTOR * health.lag(), MAX_LAG_PATIENCE);
        if (members.isLarge()
                && member.incarnation() > 0
                && health.lag() > config.options().probeSlack().toNanos() / 2
                && now - patientUntil < 0) {
            // The suspect may be as short of processor time as this node. Any member that has enough declares it down
            // in the usual time.
            long due = now + Math.min(patientUntil - now, config.watchNanos());
            suspicions.postpone(timer.member(), due);
            startTimer(timer.member(), due, now);
            return;
        }
        hear(member.with(Member.State.DOWN), now);
    }

    /** Removes members that have been gone for too long. */
    void forgetGone(long now) {
        for (MemberRecord member :
                members.forgetGoneBefore(now - config.options().retention().toNanos())) {
            forget(member);
        }
    }

    /** Replaces the set of banned members. They are removed, and updates about them are ignored. */
    void ban(Set<ActorId> ids, long now) {
        banned = new TreeSet<>(ids);
        for (ActorId id : banned) {
            MemberRecord member = members.get(id);
            if (member != null) {
                if (member.isPresent()) {
                    become(member, member.with(Member.State.LEFT), now, now);
                }
                members.remove(id);
                forget(member);
            }
        }
    }

    boolean isBanned(MemberRecord member) {
        return banned.contains(member.id());
    }

    private void suspect(Rumor rumor, long now) {
        int size = members.clusterSize();
        ActorId id = rumor.member().id();
        long min = config.suspicionNanos(size);
        if (!lifeguard.isOn()) {
            startTimer(id, suspicions.open(id, null, now, min, min, 0), now);
            return;
        }
        int wanted = Math.max(0, Math.min(config.options().confirmations(), size - 2));
        long max = min * config.options().suspicionStretch();
        long known = Math.min(max, (long) (min * (1 + suspicions.credit(id, now))));

        long passed = rumor.accuser() == null ? 0 : config.accusationDelayNanos(size);
        startTimer(id, suspicions.open(id, rumor.accuser(), now, known - passed, max, wanted), now);
        boolean own = self.id().equals(rumor.accuser());
        if (!own && !members.isLarge() && random.nextInt(size) < LOOKS_PER_CONFIRMATION * (wanted + 1)) {
            suspicions.verify(id);
        }
    }

    private void confirm(Rumor rumor, long now) {
        ActorId accuser = rumor.accuser();
        ActorId id = rumor.member().id();
        if (lifeguard.isOn() && accuser != null && suspicions.confirm(id, accuser)) {
            outbox.tell(rumor);
            if (members.isLarge() && suspicions.due(id) - now < 0) {
                // A timer that is due in the past looks like a pause of this node, which would then ignore the probes
                // of its successor.
                suspicions.postpone(id, now);
            }
            startTimer(id, suspicions.due(id), now);
        }
    }

    private void startTimer(ActorId suspect, long due, long now) {
        outbox.timer(new SwimTimer.Suspicion(suspect, due), due - now);
    }

    private void become(@Nullable MemberRecord before, MemberRecord after, long since, long now) {

        if (before != null && isRefutation(before, after)) {
            suspicions.refuted(after.id(), now);
        }
        if (before != null && before.state() == Member.State.SUSPECT) {
            suspicions.close(after.id());
        }
        members.put(after, since);
        outbox.add(new SwimEffect.MemberChanged(before, after));
    }

    /**
     * A restored member with incarnation 0 has not been heard from in this run. A change of region or address is no
     * answer to an accusation.
     */
    private static boolean isRefutation(MemberRecord before, MemberRecord after) {
        return before.incarnation() > 0
                && after.incarnation() > before.incarnation()
                && after.startedAt() == before.startedAt()
                && after.region().equals(before.region())
                && after.address().equals(before.address());
    }
}
