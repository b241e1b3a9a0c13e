package dev.corrosion.client;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionObserver;
import dev.corrosion.NodeMetric;
import dev.corrosion.Operations;
import dev.corrosion.TableStatus;
import dev.corrosion.client.protocol.Operation;
import dev.corrosion.client.protocol.Operation.Command;
import java.util.List;
import java.util.Optional;

/** Operations of the agent's node. Its metrics are those of the agent, so there are none here. */
final class ClientOperations implements Operations {

    private final CorrosionClient client;

    ClientOperations(CorrosionClient client) {
        this.client = client;
    }

    @Override
    public List<NodeMetric> metrics() {
        return List.of();
    }

    @Override
    public void observe(CorrosionObserver observer) {}

    @Override
    public List<TableStatus> tables() {
        return client.all(new Operation.Tables(), TableStatus.class);
    }

    @Override
    public Optional<TableStatus> table(String name) {
        return client.all(new Operation.Tables(name), TableStatus.class).stream()
                .filter(table -> table.name().equalsIgnoreCase(name))
                .findFirst();
    }

    @Override
    public Started rejoin() {
        return run(Command.Kind.REJOIN, Optional.empty());
    }

    @Override
    public Started snapshot(Optional<ActorId> member) {
        return run(Command.Kind.SNAPSHOT, member);
    }

    @Override
    public Started verify(Optional<ActorId> member) {
        return run(Command.Kind.VERIFY, member);
    }

    @Override
    public Started collect() {
        return run(Command.Kind.COLLECT, Optional.empty());
    }

    private Started run(Command.Kind kind, Optional<ActorId> member) {
        return client.one(new Command(kind, member), Started.class);
    }
}
