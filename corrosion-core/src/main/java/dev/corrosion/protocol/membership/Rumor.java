package dev.corrosion.protocol.membership;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import org.jspecify.annotations.Nullable;

/**
 * An update about a member, the unit of gossip.
 *
 * @param member new record of the member
 * @param accuser node that suspects the member because it did not answer its probe; null if not stated. Accusations by
 *     different nodes confirm each other
 */
public record Rumor(MemberRecord member, @Nullable ActorId accuser) {

    public Rumor {
        if (accuser != null && member.state() != Member.State.SUSPECT) {
            throw new IllegalArgumentException(
                    "only a suspect can have an accuser, not a member in state " + member.state());
        }
    }

    /** Creates a rumor without an accuser. */
    public Rumor(MemberRecord member) {
        this(member, null);
    }
}
