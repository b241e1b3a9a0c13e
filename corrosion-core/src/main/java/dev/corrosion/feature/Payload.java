package dev.corrosion.feature;

import org.jspecify.annotations.Nullable;

/**
 * An encoded message, from which parts that a peer does not understand can be omitted. The transport chooses the
 * encoding when it sends the message, since only then it knows the peer. The returned arrays are shared and must not be
 * modified.
 */
public interface Payload {

    /** Returns the message with all of its fields. */
    byte[] complete();

    /** Returns the message as this peer understands it; null if it does not understand the message at all. */
    byte @Nullable [] encodedFor(Software peer);
}
