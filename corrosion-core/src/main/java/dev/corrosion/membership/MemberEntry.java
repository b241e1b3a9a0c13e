package dev.corrosion.membership;

import dev.corrosion.protocol.membership.MemberRecord;

/** Entry of a member in the table, with its position in the {@link MemberEntryList} that contains it. */
final class MemberEntry {

    private MemberRecord member;
    private long since;
    private int place;

    MemberEntry(MemberRecord member, long since) {
        this.member = member;
        this.since = since;
    }

    MemberRecord member() {
        return member;
    }

    long since() {
        return since;
    }

    int place() {
        return place;
    }

    void update(MemberRecord member, long since) {
        this.member = member;
        this.since = since;
    }

    void moveTo(int place) {
        this.place = place;
    }
}
