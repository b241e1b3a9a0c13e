package dev.corrosion.node;

import dev.corrosion.ActorId;
import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Member;
import dev.corrosion.feature.Payloads;
import dev.corrosion.node.runtime.ClusterBinding;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.message.Message;
import dev.corrosion.transport.ExchangeHandler;
import dev.corrosion.transport.ExchangeResponder;
import dev.corrosion.transport.Peer;
import dev.corrosion.transport.Transport;
import dev.corrosion.transport.TransportListener;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Member with a valid certificate that sends arbitrary messages, and reads answers or ignores them. */
final class HostileMember implements TransportListener, AutoCloseable {

    final ActorId id;
    final AtomicInteger answers = new AtomicInteger();
    final AtomicInteger ended = new AtomicInteger();
    final AtomicInteger failed = new AtomicInteger();

    /** Answers requests. By default it ends the exchange. */
    volatile Consumer<ExchangeResponder> answer = ExchangeResponder::end;

    private final Transport transport;

    HostileMember(CorrosionOptions options, ActorId id) {
        this.id = id;
        this.transport = new ProcessHost().openTransport(options, ClusterBinding.of(options, List::of), id);
        transport.start(this);
    }

    InetSocketAddress address() {
        return transport.address();
    }

    /** Returns its own record. */
    MemberRecord self() {
        return record(id, 1);
    }

    /** Returns a record of any actor, with the address of this member. */
    MemberRecord record(ActorId who, long incarnation) {
        return new MemberRecord(who, "hostile", "", address(), 1, incarnation, Member.State.ALIVE);
    }

    void sendDatagram(Corrosion to, Message message) {
        transport.sendDatagram(to.status().address(), Payloads.raw(Wire.encode(message)));
    }

    void sendFrame(Corrosion to, byte[] frame) {
        transport.sendFrame(to.status().address(), Payloads.raw(frame));
    }

    void ask(Corrosion whom, byte[] question) {
        transport.exchange(whom.status().address(), Payloads.raw(question), new CountingHandler(true));
    }

    /** Sends a request several times. Requests beyond the limit of its own transport count as failed. */
    void ask(Corrosion whom, Message question, int times, boolean reads) {
        byte[] frame = Wire.payload(question).complete();
        InetSocketAddress address = whom.status().address();
        for (int i = 0; i < times; i++) {
            transport.exchange(address, Payloads.raw(frame), new CountingHandler(reads));
        }
    }

    private final class CountingHandler implements ExchangeHandler {

        private final boolean reads;

        CountingHandler(boolean reads) {
            this.reads = reads;
        }

        @Override
        public CompletionStage<?> onFrame(byte[] frame) {
            answers.incrementAndGet();
            return reads ? CompletableFuture.completedFuture(null) : new CompletableFuture<>();
        }

        @Override
        public void onEnd() {
            ended.incrementAndGet();
        }

        @Override
        public void onFailure(Throwable cause) {
            failed.incrementAndGet();
        }
    }

    @Override
    public void onDatagram(Peer from, byte[] payload) {}

    @Override
    public CompletionStage<?> onFrame(Peer from, byte[] frame) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void onExchange(Peer from, byte[] request, ExchangeResponder responder) {
        answer.accept(responder);
    }

    @Override
    public void onShed(InetSocketAddress to) {}

    @Override
    public void onRefused(InetSocketAddress address, String reason) {}

    @Override
    public void close() {
        transport.close();
    }
}
