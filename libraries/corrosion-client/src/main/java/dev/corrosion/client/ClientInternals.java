package dev.corrosion.client;

import dev.corrosion.AcknowledgedWrite;
import dev.corrosion.Acknowledgement;
import dev.corrosion.ActorId;
import dev.corrosion.Corrosion;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.TableUpdate;
import dev.corrosion.WriteResult;
import dev.corrosion.client.protocol.Operation;
import dev.corrosion.internal.AgentSession;
import dev.corrosion.internal.CallOrigin;
import dev.corrosion.internal.RefusedPort;
import dev.corrosion.internal.SpooledRows;
import dev.corrosion.internal.WithoutLocalNode;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import reactor.core.publisher.Flux;

/** What a {@link CorrosionClient} offers the other modules. */
final class ClientInternals extends WithoutLocalNode implements AgentSession {

    private final CorrosionClient client;
    private final AgentLink link;

    ClientInternals(CorrosionClient client, AgentLink link) {
        super(client);
        this.client = client;
        this.link = link;
    }

    @Override
    public Optional<AgentSession> agent() {
        return Optional.of(this);
    }

    @Override
    public List<Row> query(CallOrigin origin, Statement statement) {
        return client.query(origin, statement);
    }

    @Override
    public void forEachRow(CallOrigin origin, Statement statement, Consumer<Row> action) {
        client.query(origin, statement).forEach(action);
    }

    @Override
    public void spool(Statement statement, SpooledRows rows) {
        client.query(statement, rows);
    }

    @Override
    public Flux<List<Row>> live(CallOrigin origin, Statement statement) {
        return client.live(origin, statement);
    }

    @Override
    public Flux<SubscriptionEvent> subscribe(CallOrigin origin, Statement statement, SubscriptionOptions options) {
        return client.subscribe(origin, statement, options);
    }

    @Override
    public WriteResult write(CallOrigin origin, Statement... statements) {
        return client.write(origin, null, statements).result();
    }

    @Override
    public AcknowledgedWrite write(CallOrigin origin, Acknowledgement wanted, Statement... statements) {
        return client.write(origin, wanted, statements);
    }

    @Override
    public void observe(Observer observer) {
        link.observe(observer);
    }

    @Override
    public CompletableFuture<Void> awaited(ActorId actor, long version, Duration timeout) {
        return link.awaited(actor, version, timeout);
    }

    @Override
    public CompletableFuture<Map<ActorId, Long>> unapplied() {
        return link.unapplied();
    }

    @Override
    public ActorId clientId() {
        return new ActorId(link.client());
    }

    @Override
    public boolean isConnected() {
        return link.state().agent().isPresent();
    }

    @Override
    public Optional<InetAddress> localAddress() {
        return client.localAddress();
    }

    @Override
    public Flux<ActorId> connections() {
        return client.connections();
    }

    @Override
    public Corrosion withoutWaiting() {
        return client.withoutWaiting();
    }

    @Override
    public void onDisconnect(String key, Statement... statements) {
        client.onDisconnect(key, statements);
    }

    @Override
    public void onDisconnectOrMove(String key, Statement... statements) {
        link.onDisconnect(key, CorrosionClient.stored(statements), true);
    }

    @Override
    public Flux<TableUpdate> updates(String table) {
        return client.updates(CallOrigin.MODULE, table);
    }

    @Override
    public List<RefusedPort> refusedPorts() {
        return client.refusedPorts().ports();
    }

    @Override
    public Flux<List<RefusedPort>> liveRefusedPorts() {
        return client.liveRefusedPorts().map(Operation.PortList::ports);
    }
}
