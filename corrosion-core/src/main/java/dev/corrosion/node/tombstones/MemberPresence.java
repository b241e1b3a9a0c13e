package dev.corrosion.node.tombstones;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.protocol.MemberRecord;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Presence of the other members, as the tombstone collection needs it.
 *
 * @param counted members expected to return: alive, suspect or down
 * @param present counted members that are not down
 * @param current whether this node is current, so that it may decide
 */
record MemberPresence(Set<ActorId> counted, Set<ActorId> present, boolean current) {

    MemberPresence {
        counted = Collections.unmodifiableSet(new TreeSet<>(counted));
        present = Collections.unmodifiableSet(new TreeSet<>(present));
    }

    static MemberPresence of(Collection<MemberRecord> members, boolean current) {
        Set<ActorId> counted = new HashSet<>();
        Set<ActorId> present = new HashSet<>();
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
