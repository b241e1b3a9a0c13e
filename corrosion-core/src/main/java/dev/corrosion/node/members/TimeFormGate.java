package dev.corrosion.node.members;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.feature.Feature;
import dev.corrosion.feature.Software;
import dev.corrosion.schema.ProvidedViews;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.sqlite.rewrite.TimeRoutines;
import dev.corrosion.transport.Peer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Lets a node write the sortable forms of times only while each member finds them. An earlier release would miss such a row, and
 * write its key a second time. A member that is down counts, since it may be cut off and still writing. Features are known only for
 * the peers with a link, so the other members are judged by their versions. On the event loop.
 */
public final class TimeFormGate {

    private final String url;

    /** Versions that are known to have the feature. */
    private final Set<String> able = new HashSet<>();

    /** Peers that have lacked it, with their versions. Builds from changed sources can have the same version. */
    private final Map<ActorId, String> earlier = new HashMap<>();

    private boolean open;

    private TimeFormGate(String url, boolean open) {
        this.url = url;
        this.open = open;
        able.add(String.valueOf(Software.current().version()));
        TimeRoutines.writeSortable(url, open);
    }

    /** Begins with the members that the last run has stored. */
    public static TimeFormGate load(Connection connection, ActorId self) throws SQLException {
        String others = "SELECT count(*) FROM " + ProvidedViews.MEMBERS
                + " WHERE id <> ? AND state <> 'LEFT' AND software IS NOT ?";
        return new TimeFormGate(
                connection.getMetaData().getURL(),
                PlainSql.number(
                                connection,
                                others,
                                self.toString(),
                                String.valueOf(Software.current().version()))
                        == 0);
    }

    /** Returns whether the peer has told something new. */
    boolean heard(Peer peer) {
        String version = String.valueOf(peer.software().version());
        if (!peer.understands(Feature.SORTABLE_TIMES)) {
            return !version.equals(earlier.put(peer.actorId(), version));
        }
        boolean updated = earlier.remove(peer.actorId()) != null;
        return able.add(version) || updated;
    }

    /** A member whose version is not known yet leaves the gate as it is. */
    private boolean isAble(Member member) {
        String version = member.software();
        return version == null
                ? open && !earlier.containsKey(member.id())
                : able.contains(version) && !version.equals(earlier.get(member.id()));
    }

    void update(List<Member> members) {
        boolean now = members.stream().allMatch(member -> member.state() == Member.State.LEFT || isAble(member));
        if (now != open) {
            open = now;
            TimeRoutines.writeSortable(url, open);
        }
    }
}
