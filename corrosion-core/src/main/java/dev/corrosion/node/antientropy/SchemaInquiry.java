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
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Asks the cluster about the new tables of a schema before the node applies it and joins. So a refusal leaves both the database and the
 * cluster as they were.
 */
public final class SchemaInquiry {

    /** How long silent seed nodes delay a start. A node that hears nobody decides later, while it joins. */
    public static final Duration SHORT_PATIENCE = Duration.ofSeconds(1);

    public static final Duration LONG_PATIENCE = Duration.ofSeconds(10);

    /**
     * What a database knows.
     *
     * @param admitted the declarations that the cluster has admitted
     * @param binding these, and those under which the node has written rows without that
     * @param emptyTables the tables of the schema that have no rows here
     */
    public record Stored(ClusterTables admitted, ClusterTables binding, Set<String> emptyTables) {}

    private final Host host;
    private final Admission admission;
    private final Stored stored;

    public SchemaInquiry(Host host, Admission admission, Stored stored) {
        this.host = host;
        this.admission = admission;
        this.stored = stored;
    }

    /**
     * Decides with the answers of the nodes at these addresses.
     *
     * @param transport is started here, and is of no further use
     * @param patience how long all of them may stay silent
     * @return whether the answers were enough for a final decision
     * @throws SchemaException if the schema is refused
     */
    public boolean ask(Transport transport, WriteGuard guard, List<InetSocketAddress> addresses, Duration patience) {
        transport.start(new Deaf());
        TableSurvey survey = new TableSurvey(transport, guard, stored.admitted().digest(), admission.tables());
        CompletableFuture<Void> seeds =
                survey.ask(addresses, patience, () -> survey.firstOfMember().isDone());
        host.await(CompletableFuture.anyOf(seeds, survey.firstOfMember()), TableSurvey.PATIENCE);
        boolean answered = survey.firstOfMember().isDone();
        ClusterTables known = answered ? stored.admitted() : stored.binding();
        // What the write rules do not accept from this sender is still a reason to ask the others.
        ClusterTables told = known.plus(survey.answers().stream()
                .flatMap(answer -> answer.tables().declarations().stream())
                .toList());
        if (!admission.isCertain(told) || !admission.isCertain(known.plus(survey.accepted()))) {
            host.await(survey.askMembers(survey.named()), TableSurvey.PATIENCE);
            require(admission, known.plus(survey.accepted()), survey.members(stored.emptyTables()));
        }
        return answered;
    }

    /**
     * Decides with what the database knows, since there is nobody to ask.
     *
     * @throws SchemaException if the schema is refused
     */
    public void decideAlone() {
        require(admission, stored.binding(), new Admission.Members(Map.of(), stored.emptyTables()));
    }

    static void require(Admission admission, ClusterTables known, Admission.Members members) {
        admission.objection(known, members).ifPresent(objection -> {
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
