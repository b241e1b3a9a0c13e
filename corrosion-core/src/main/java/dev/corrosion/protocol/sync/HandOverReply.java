package dev.corrosion.protocol.sync;

import dev.corrosion.protocol.message.Message;

/**
 * Answer to a {@link HandOverRequest}.
 *
 * @param stopping whether the sender is stopping too. If not, its own hand-over will include all versions that it has now
 * @param fetching whether the sender is comparing with the receiver, fetching or applying its versions, or copying a snapshot
 */
public record HandOverReply(boolean stopping, boolean fetching) implements Message {}
