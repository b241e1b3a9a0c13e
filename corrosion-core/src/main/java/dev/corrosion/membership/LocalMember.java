package dev.corrosion.membership;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.protocol.SwimCodec;
import dev.corrosion.protocol.membership.MemberRecord;
import java.net.InetSocketAddress;

/** Record of this node, as sent to others. */
final class LocalMember {

    private MemberRecord record;
    private int bytes;

    LocalMember(MemberRecord record) {
        this.record = record;
        this.bytes = SwimCodec.size(record);
    }

    MemberRecord record() {
        return record;
    }

    ActorId id() {
        return record.id();
    }

    InetSocketAddress address() {
        return record.address();
    }

    /** Returns the size of the record in a packet. */
    int bytes() {
        return bytes;
    }

    boolean hasLeft() {
        return record.state() == Member.State.LEFT;
    }

    /** Refutes statements made about this incarnation. */
    void refute(long incarnation) {
        become(record.with(Member.State.ALIVE, incarnation + 1));
    }

    /** Changes the address. */
    void moveTo(InetSocketAddress address) {
        become(record.at(address, record.incarnation() + 1));
    }

    /** Changes the region. */
    void moveTo(String region) {
        become(record.in(region, record.incarnation() + 1));
    }

    void setWritable(boolean canWrite) {
        become(record.with(record.state(), record.incarnation() + 1).writable(canWrite));
    }

    void leave() {
        become(record.with(Member.State.LEFT));
    }

    private void become(MemberRecord next) {
        record = next;
        bytes = SwimCodec.size(next);
    }
}
