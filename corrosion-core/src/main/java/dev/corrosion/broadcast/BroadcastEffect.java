package dev.corrosion.broadcast;

import dev.corrosion.ActorId;
import dev.corrosion.protocol.message.Message;
import dev.corrosion.sync.SyncEvent;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;

/** Effect requested by the state machine. */
public sealed interface BroadcastEffect {

    /** Encode the message once and send it to each address. */
    record Send(Message message, List<InetSocketAddress> to) implements BroadcastEffect {}

    /** Apply changes or a head that are new here. */
    record Deliver(ActorId from, Message message) implements BroadcastEffect {}

    /** Tell the scheduler of requests what is missing or has arrived. */
    record Report(SyncEvent event) implements BroadcastEffect {}

    /** Return with a {@link BroadcastEvent.Flush} as soon as the events already queued have been handled. */
    record FlushSoon() implements BroadcastEffect {}

    /** Return with a {@link BroadcastEvent.Tick} after the delay. */
    record StartTimer(Duration delay) implements BroadcastEffect {}
}
