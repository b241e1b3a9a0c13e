package dev.corrosion.node.runtime;

import dev.corrosion.ActorId;
import dev.corrosion.feature.Payload;
import dev.corrosion.protocol.ProtocolException;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.message.Message;
import dev.corrosion.transport.ExchangeHandler;
import dev.corrosion.transport.Peer;
import dev.corrosion.transport.Transport;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Exchange with exactly one reply. */
public final class SingleReplyExchange implements ExchangeHandler {

    /** Reply and its sender. */
    public record Answer(Peer from, Message message) {

        /** Returns the reply, or fails if another node has sent it, which has the address of that member now. */
        public Message messageOf(ActorId member) {
            if (!from.actorId().equals(member)) {
                throw new ProtocolException(from.actorId() + " has answered instead of " + member);
            }
            return message;
        }
    }

    private final CompletableFuture<Answer> answered = new CompletableFuture<>();
    private final LongConsumer received;
    private @Nullable Peer from;
    private @Nullable Message answer;

    private SingleReplyExchange(LongConsumer received) {
        this.received = received;
    }

    /** Sends a request. Completes on a transport thread, with the reply or the failure. */
    public static CompletableFuture<Answer> ask(Transport transport, InetSocketAddress peer, Message question) {
        return ask(transport, peer, question, bytes -> {});
    }

    /** Sends a request and reports the bytes sent and received. */
    public static CompletableFuture<Answer> ask(
            Transport transport, InetSocketAddress peer, Message question, LongConsumer exchanged) {
        SingleReplyExchange asked = new SingleReplyExchange(exchanged);
        Payload frame = Wire.payload(question);
        exchanged.accept(frame.complete().length);
        transport.exchange(peer, frame, asked);
        return asked.answered;
    }

    @Override
    public void onPeer(Peer peer) {
        from = peer;
    }

    @Override
    public CompletionStage<?> onFrame(byte[] frame) {
        if (answer != null) {
            throw new ProtocolException("received a second reply to a request that has one");
        }
        received.accept(frame.length);
        answer = Wire.decode(frame);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void onEnd() {
        if (answer == null) {
            answered.completeExceptionally(new ProtocolException("no answer"));
        } else {
            answered.complete(new Answer(Objects.requireNonNull(from), answer));
        }
    }

    @Override
    public void onFailure(Throwable cause) {
        answered.completeExceptionally(cause);
    }
}
