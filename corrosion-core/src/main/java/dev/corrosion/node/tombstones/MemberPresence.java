package dev.corrosion.node.tombstones;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.protocol.membership.MemberRecord;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Presence of the other members, as the tombstone collection needs it.
 *
 * @param counted members expected to return: alive, suspect or down
 * @param present counted members that are not down
 * @param current whether this node is current, so that it may decide
 */
record MemberPresence(Set<ActorId> counted, Set<ActorId> present, boolean current) {

    static MemberPresence of(Collection<MemberRecord> members, boolean current) {
        Set<ActorId> counted = new LinkedHashSet<>();
        Set<ActorId> present = new LinkedHashSet<>();
        for (MemberRecord member : members) {
            if (member.state() != Member.State.LEFT) {
                counted.add(member.id());
                if (member.isPresent()) {
                    present.add(member.id());
                }
            }
        }
        return new MemberPresence(counted, present, current);
    }
}
