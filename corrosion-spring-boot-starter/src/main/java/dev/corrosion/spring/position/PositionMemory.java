package dev.corrosion.spring.position;

/**
 * The positions that a process remembers. Immutable.
 *
 * @param own its own writes, which no others can displace
 * @param returned what came back from its calls
 * @param received what its clients have sent. It goes into calls, since any of these may serve such a client, but never to other clients
 */
record PositionMemory(Position own, Position returned, Position received) {

    static final PositionMemory EMPTY = new PositionMemory(Position.NONE, Position.NONE, Position.NONE);

    PositionMemory withOwn(Position added, long now) {
        return new PositionMemory(added.followedBy(own, now), returned, received);
    }

    PositionMemory withReturned(Position added, long now) {
        return new PositionMemory(own, added.followedBy(returned, now), received);
    }

    PositionMemory withReceived(Position added, long now) {
        return new PositionMemory(own, returned, added.followedBy(received, now));
    }

    Position forResponses(long now) {
        return own.followedBy(returned, now);
    }

    Position forCalls(long now) {
        return forResponses(now).followedBy(received, now);
    }
}
