package dev.corrosion.protocol.sync;

import dev.corrosion.protocol.message.Message;

/**
 * Request of a node that is stopping. Answered by {@link HandOverReply}.
 *
 * @param fetch whether the sender has versions that the receiver should fetch at once
 */
public record HandOverRequest(boolean fetch) implements Message {}
