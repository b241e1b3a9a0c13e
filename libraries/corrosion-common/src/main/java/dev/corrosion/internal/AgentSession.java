package dev.corrosion.internal;

import dev.corrosion.ActorId;
import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.TableUpdate;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import reactor.core.publisher.Flux;

/** What the modules need of an application's connection to an agent. */
public interface AgentSession {

    /** Returns the ID by which agents know this process. */
    ActorId clientId();

    boolean isConnected();

    /** Returns the address of this machine from which the agent is used; empty if there is no connection. */
    Optional<InetAddress> localAddress();

    /** Emits the agent's node on subscription, and after each new connection. */
    Flux<ActorId> connections();

    /** Returns the client with calls that fail if no agent is connected, instead of waiting for one. */
    Corrosion withoutWaiting();

    /** Sets the transaction that the agent executes when this process is gone. No statements reset it. */
    void onDisconnect(String key, Statement... statements);

    /** Like {@link #onDisconnect}, for rows that belong to the present agent: it also executes the statements after a move. */
    void onDisconnectOrMove(String key, Statement... statements);

    /** Like {@link Corrosion#updates}, for a {@link CallOrigin#MODULE}. */
    Flux<TableUpdate> updates(String table);

    /** Returns the refusals that the agent knows. */
    List<RefusedPort> refusedPorts();

    /** Emits {@link #refusedPorts} now and after each change. */
    Flux<List<RefusedPort>> liveRefusedPorts();
}
