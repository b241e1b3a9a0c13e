package dev.corrosion.protocol.sync;

import dev.corrosion.protocol.message.Message;

/**
 * Answer to a {@link HandOverRequest}.
 *
 * @param stopping whether the sender has begun its hand-over too. If not, its own hand-over will include all versions that it has now
 * @param fetching whether the sender is comparing with the receiver, fetching or applying its versions, or copying a snapshot
 * @param unfinished whether the sender's application has begun to stop, and the sender may still write or hand over to the receiver
 */
public record HandOverReply(boolean stopping, boolean fetching, boolean unfinished) implements Message {}
