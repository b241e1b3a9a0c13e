package dev.corrosion.node.antientropy;

import dev.corrosion.SchemaException;
import dev.corrosion.node.runtime.Host;
import dev.corrosion.node.security.WriteGuard;
import dev.corrosion.schema.Admission;
import dev.corrosion.schema.ClusterTables;
import dev.corrosion.transport.ExchangeResponder;
import dev.corrosion.transport.Peer;
import dev.corrosion.transport.Transport;
import dev.corrosion.transport.TransportListener;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Asks the cluster about the new tables of a schema before the node applies it and joins. So a refusal leaves both the database and the
 * cluster as they were.
 */
public final class SchemaInquiry {

    private final Host host;
    private final Admission admission;
    private final ClusterTables stored;

    /** @param stored what the database knows of its cluster */
    public SchemaInquiry(Host host, Admission admission, ClusterTables stored) {
        this.host = host;
        this.admission = admission;
        this.stored = stored;
    }

    /**
     * Decides with the answers of the nodes at these addresses.
     *
     * @param transport is started here, and is of no further use
     * @return whether the answers were enough for a final decision
     * @throws SchemaException if the schema is refused
     */
    public boolean ask(Transport transport, WriteGuard guard, List<InetSocketAddress> addresses) {
        transport.start(new Deaf());
        TableSurvey survey = new TableSurvey(transport, guard, stored.digest());
        host.await(
                CompletableFuture.anyOf(survey.ask(addresses, () -> false), survey.firstOfMember()),
                TableSurvey.PATIENCE);
        // What the write rules do not accept from this sender is still a reason to ask the others.
        ClusterTables told = stored.plus(survey.answers().stream()
                .flatMap(answer -> answer.tables().declarations().stream())
                .toList());
        if (!isAdmitted(admission, told, survey) || !isAdmitted(admission, stored.plus(survey.accepted()), survey)) {
            List<InetSocketAddress> all = new ArrayList<>(addresses);
            survey.answers().forEach(one -> all.addAll(one.tables().joining().members()));
            host.await(survey.ask(all, () -> isAdmitted(admission, told, survey)), TableSurvey.PATIENCE);
            require(admission, stored.plus(survey.accepted()), survey.running());
        }
        return survey.answers().stream().anyMatch(one -> !one.tables().joining().isNew());
    }

    /**
     * Decides with what the database knows, since there is nobody to ask.
     *
     * @throws SchemaException if the schema is refused
     */
    public void decideAlone() {
        require(admission, stored, Map.of());
    }

    /** Returns whether the schema is admitted, whatever the members would answer that have not been asked. */
    static boolean isAdmitted(Admission admission, ClusterTables known, TableSurvey survey) {
        Map<Long, String> running = survey.running();
        return !admission.dependsOnMembers(known, running)
                && admission.objection(known, running).isEmpty();
    }

    static void require(Admission admission, ClusterTables known, Map<Long, String> running) {
        admission.objection(known, running).ifPresent(objection -> {
            throw new SchemaException(objection);
        });
    }

    /** Others try again, as they would if this node had not started yet. */
    private static final class Deaf implements TransportListener {

        @Override
        public void onDatagram(Peer from, byte[] payload) {}

        @Override
        public CompletionStage<?> onFrame(Peer from, byte[] frame) {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public void onExchange(Peer from, byte[] request, ExchangeResponder responder) {
            responder.fail();
        }

        @Override
        public void onShed(InetSocketAddress to) {}

        @Override
        public void onRefused(InetSocketAddress address, String reason) {}
    }
}
