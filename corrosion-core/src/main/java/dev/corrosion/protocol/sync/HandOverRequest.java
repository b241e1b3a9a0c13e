package dev.corrosion.protocol.sync;

import dev.corrosion.protocol.message.Message;

/**
 * Request of a node that is stopping. Answered by {@link HandOverReply}.
 *
 * @param fetch whether the sender has versions that the receiver should fetch at once
 * @param mayWrite whether the sender's application may write further versions
 */
public record HandOverRequest(boolean fetch, boolean mayWrite) implements Message {}
