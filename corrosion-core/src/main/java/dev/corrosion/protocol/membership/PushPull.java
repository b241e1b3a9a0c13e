package dev.corrosion.protocol.membership;

import dev.corrosion.ActorId;
import dev.corrosion.protocol.message.Message;
import java.util.List;
import java.util.Map;

/**
 * A membership view, as request and as answer. Nodes join with it, and views that have diverged are merged.
 *
 * @param from the sender's own record
 * @param digest digest of the present members known to the sender, including itself; equal digests mean equal views
 * @param members all members known to the sender; empty where the digest is sufficient
 * @param software versions of Corrosion that these members run, as far as known
 */
public record PushPull(MemberRecord from, long digest, List<MemberRecord> members, Map<ActorId, String> software)
        implements Message {

    public PushPull {
        members = List.copyOf(members);
        software = Map.copyOf(software);
    }

    /** Creates a view without software versions. */
    public PushPull(MemberRecord from, long digest, List<MemberRecord> members) {
        this(from, digest, members, Map.of());
    }
}
