package dev.corrosion.node.members;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.membership.PushPull;
import dev.corrosion.protocol.membership.Rumor;
import dev.corrosion.protocol.membership.SwimPacket;
import dev.corrosion.protocol.message.Message;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds runs under this node's actor ID that were not runs of its database, and tells other members the runs that were seen under
 * theirs (rule V9). A run is known by its start time, and by its address if two began in the same millisecond. On the event loop.
 */
public final class MemberRuns {

    /** Told what peers know of this node's actor ID. On the event loop. */
    public interface Listener {

        /** Another database has run with this actor ID, or still does. Returns whether this node gives it up. */
        boolean copyFound();

        /** A peer has answered with the runs that it knows; {@link #copyFound} has been called if one is that of a copy. */
        void runsChecked();
    }

    private final MemberRecord self;
    private final Set<InetSocketAddress> addresses = new HashSet<>();
    private final List<Long> own;

    /** The last two runs of each member, the later one first. */
    private final Map<ActorId, List<MemberRecord>> seen = new HashMap<>();

    /**
     * @param starts of the last runs of this database, including this one
     * @param remembered members of the previous run, including this node under its present or previous actor ID
     */
    MemberRuns(MemberRecord self, List<Long> starts, List<MemberRecord> remembered) {
        this.self = self;
        addresses.add(self.address());
        this.own = new ArrayList<>(starts);
        for (MemberRecord member : remembered) {
            if (!member.id().equals(self.id())) {
                saw(member);
            } else if (starts.size() == 1) { // earlier releases record no runs
                own.add(member.startedAt());
            }
        }
    }

    /** Returns the record with which this node begins its run. */
    static MemberRecord begin(NodeContext context, List<MemberRecord> remembered, IncarnationCheck plausible) {
        long started = context.startedAt().toEpochMilli();
        String name = MemberRecord.shortened(context.options().name());
        String region = context.options().region();
        InetSocketAddress address = context.transport().address();
        // If the clock was set back, others would otherwise take the last run for the newer one.
        long incarnation = remembered.stream()
                .filter(last -> last.id().equals(context.self()) && plausible.isTrueOf(last))
                .mapToLong(last -> last.incarnation() + 1)
                .reduce(started, Math::max);
        return new MemberRecord(context.self(), name, region, address, started, incarnation, Member.State.ALIVE);
    }

    void saw(MemberRecord member) {
        seen.put(
                member.id(),
                Stream.concat(Stream.of(member), otherRuns(member).limit(1)).toList());
    }

    void movedTo(InetSocketAddress address) {
        addresses.add(address);
    }

    void forget(ActorId member) {
        seen.remove(member);
    }

    Stream<MemberRecord> otherRuns(MemberRecord member) {
        return seen.getOrDefault(member.id(), List.of()).stream()
                .filter(run ->
                        run.startedAt() != member.startedAt() || !run.address().equals(member.address()));
    }

    /**
     * Adds the other runs of the asker to an answer. The state machine keeps only the latest, which is usually the asker's own. A
     * request with members ends a comparison, which an answer with members would continue.
     */
    Message complete(Message answer, Message request) {
        if (answer instanceof PushPull view
                && request instanceof PushPull asked
                && asked.members().isEmpty()) {
            List<MemberRecord> members = Stream.concat(view.members().stream(), otherRuns(asked.from()))
                    .distinct()
                    .toList();
            return new PushPull(view.from(), view.digest(), members);
        }
        return answer;
    }

    /** Returns whether the message names a run of a copy. */
    boolean showsCopy(Message message) {
        Stream<MemberRecord> named = message instanceof PushPull view
                ? view.members().stream()
                : ((SwimPacket) message).gossip().stream().map(Rumor::member);
        return named.anyMatch(run -> run.id().equals(self.id()) && !mayBeOwn(run));
    }

    /** Runs before the recorded ones may have been this database's. */
    private boolean mayBeOwn(MemberRecord run) {
        return run.startedAt() == self.startedAt()
                ? addresses.contains(run.address())
                : own.contains(run.startedAt()) || run.startedAt() < Collections.min(own);
    }
}
