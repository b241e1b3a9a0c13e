package dev.corrosion.membership;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.membership.PushPull;
import dev.corrosion.protocol.membership.Rumor;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Merges membership updates from other members and from this node's own probes, and passes on what is new. */
final class MembershipUpdates {

    /**
     * Maximum number of known members, including gone ones. At the limit the longest gone member is dropped; if none is
     * gone, new members are ignored, because a peer may invent any number of them.
     */
    static final int MAX_MEMBERS = 16_384;

    /** Share reserved for members that this node has heard from directly, which nobody can invent. */
    static final int RESERVED = 4096;

    private final SwimConfig config;
    private final Lifeguard lifeguard;
    private final LocalMember self;
    private final MemberTable members;
    private final Suspicions suspicions;
    private final Refutation refutation;
    private final LocalHealth health;
    private final RepairBudget budget;
    private final EffectCollector outbox;
    private Set<ActorId> banned = Set.of();

    MembershipUpdates(
            SwimConfig config,
            Lifeguard lifeguard,
            LocalMember self,
            MemberTable members,
            Suspicions suspicions,
            Refutation refutation,
            LocalHealth health,
            RepairBudget budget,
            EffectCollector outbox) {
        this.config = config;
        this.lifeguard = lifeguard;
        this.self = self;
        this.members = members;
        this.suspicions = suspicions;
        this.refutation = refutation;
        this.health = health;
        this.budget = budget;
        this.outbox = outbox;
    }

    /** Merges what a member says about itself. */
    void hearItself(MemberRecord said, long now) {
        hear(new Rumor(said), MAX_MEMBERS, true, now);
        budget.heard(said.id());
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
        for (MemberRecord said : view.members()) {
            if (isBanned(said) && said.state() == Member.State.ALIVE) {
                // Only the neighbours of a member see that its certificate is revoked. They stop probing it, so others
                // would keep it for ever.
                outbox.tell(new Rumor(said.with(Member.State.SUSPECT)));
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
        } else if (known != null && said.state() == Member.State.DOWN && isDoubtful(known, said)) {
            hear(new Rumor(said.with(Member.State.SUSPECT)), places, passOn, now);
        } else if (known == null ? hasPlace(places) : said.supersedes(known)) {
            become(known, said, now, now);
            if (passOn) {
                outbox.tell(rumor, isUrgent(known, said));
            }
            addAccuser(rumor, now);
        } else if (known != null && said.incarnation() == known.incarnation()) {
            boolean urgent = suspicions.accusers(said.id()) < Suspicions.ACCUSERS;
            if (addAccuser(rumor, now) && passOn) {
                outbox.tell(rumor, urgent);
            }
        }
    }

    /** Joins and moves can wait. So can DOWN, which each node also concludes by its own timer. */
    private static boolean isUrgent(@Nullable MemberRecord known, MemberRecord said) {
        return switch (said.state()) {
            case ALIVE -> known != null && (known.state() != Member.State.ALIVE || isRefutation(known, said));
            case SUSPECT, LEFT -> true;
            case DOWN -> false;
        };
    }

    /** After a partition each side lists the other as down, so that statement counts only for a member that is a confirmed suspect. */
    private boolean isDoubtful(MemberRecord known, MemberRecord down) {
        return known.isPresentInThisRun()
                && !(suspicions.isConfirmed(known.id()) && known.incarnation() == down.incarnation());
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
        budget.forget(member.id());
        outbox.add(new SwimEffect.MemberForgotten(member));
    }

    /**
     * Records that a member did not answer this node's probe.
     *
     * @param helpers other members that did not reach it either
     * @param passOn false if this node seems to be cut off
     */
    void accuse(MemberRecord silent, Set<ActorId> helpers, boolean passOn, long now) {
        MemberRecord suspect = silent.with(Member.State.SUSPECT);
        hear(new Rumor(suspect, self.id()), MAX_MEMBERS, passOn, now);
        helpers.forEach(helper -> hear(new Rumor(suspect, helper), now));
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
        Suspicions.Case open = suspicions.open(member.id(), Suspicions.Evidence.REMEMBERED, now, patience);
        startTimer(member.id(), open, now + patience, now);
    }

    /** Declares a suspect down if its time is over. Returns it instead if a probe must confirm the suspicion first. */
    @Nullable MemberRecord suspicionDue(SwimTimer.Suspicion timer, long now) {
        MemberRecord member = members.get(timer.member());
        Suspicions.Case open = suspicions.of(timer.member());
        if (member == null || open == null || open.due != timer.due()) {
            return null;
        }
        boolean proven = open.evidence.sufficesForDown();
        long end = open.began + health.stretch(open.timeout);
        long recheck = config.options().probeInterval().toNanos();
        if (now - end < 0) {
            startTimer(member.id(), open, now + Math.min(end - now, recheck), now); // the health may improve meanwhile
        } else if (!proven || health.isPause(now - timer.due())) {
            startTimer(member.id(), open, now + health.stretch(recheck), now);
            return proven ? null : member;
        } else {
            hear(
                    new Rumor(member.with(Member.State.DOWN)),
                    MAX_MEMBERS,
                    open.accusers.size() >= Suspicions.ACCUSERS,
                    now);
        }
        return null;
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

    /** Returns whether the accuser of a rumor is news. */
    private boolean addAccuser(Rumor rumor, long now) {
        ActorId accuser = rumor.accuser();
        Suspicions.Case open = suspicions.of(rumor.member().id());
        if (accuser == null
                || open == null
                || open.accusers.contains(accuser)
                || wasCutOff(accuser, now)
                || open.accusers.size()
                        >= Math.max(Suspicions.ACCUSERS, 1 + config.options().confirmations())) {
            return false;
        }
        open.accusers.add(accuser);
        budget.accusedBy(accuser);
        if (open.evidence != Suspicions.Evidence.CONFIRMED
                && (accuser.equals(self.id()) || open.accusers.size() >= Suspicions.ACCUSERS)) {
            MemberRecord before = suspicions.shown(rumor.member());
            suspicions.confirm(open);
            report(before, rumor.member());
        }
        return true;
    }

    /** After a partition, the other side goes on accusing healthy members until its links to them work again. */
    private boolean wasCutOff(ActorId accuser, long now) {
        MemberRecord member = members.get(accuser);
        long longestSuspicion = config.longestSuspicionNanos(members.clusterSize());
        return (member != null && suspicions.shown(member).state() != Member.State.ALIVE)
                || suspicions.hasRefutedAfter(accuser, now - longestSuspicion);
    }

    private void startTimer(ActorId suspect, Suspicions.Case open, long due, long now) {
        open.due = due;
        outbox.timer(new SwimTimer.Suspicion(suspect, due), due - now);
    }

    private void become(@Nullable MemberRecord known, MemberRecord after, long since, long now) {
        MemberRecord before = known == null ? null : suspicions.shown(known);
        if (lifeguard.isOn() && before != null && before.state() != Member.State.ALIVE && isRefutation(before, after)) {
            suspicions.refuted(after.id(), now);

            if (suspicions.isAccusedBy(after.id(), self.id())) {
                budget.falseSuspicion();
            }
        }

        suspicions.close(after.id());
        members.put(after, since);
        if (after.state() == Member.State.SUSPECT) {
            double stretch = Math.min(config.options().suspicionStretch(), 1 + suspicions.refutations(after.id(), now));
            Suspicions.Case open = suspicions.open(after.id(), evidence(before, after), now, (long)
                    (stretch * config.suspicionNanos(members.clusterSize())));

            startTimer(after.id(), open, now + open.timeout, now);
        }
        report(before, suspicions.shown(after));
    }

    /** The view of a peer that has just restarted lists its remembered members with the incarnation 0. */
    private static Suspicions.Evidence evidence(@Nullable MemberRecord before, MemberRecord suspect) {
        if (suspect.incarnation() == 0) {
            return Suspicions.Evidence.REMEMBERED;
        }
        return before != null && before.isPresentInThisRun()
                ? Suspicions.Evidence.UNCONFIRMED
                : Suspicions.Evidence.UNCONFIRMED_NEWCOMER;
    }

    private void report(@Nullable MemberRecord before, MemberRecord after) {
        if (!after.equals(before)) {
            if (before != null) {
                budget.changed(before, after);
            }
            outbox.add(new SwimEffect.MemberChanged(before, after));
        }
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
