package dev.corrosion.node.antientropy;

import dev.corrosion.ActorId;
import dev.corrosion.SchemaException;
import dev.corrosion.node.runtime.DeafListener;
import dev.corrosion.node.runtime.Host;
import dev.corrosion.node.security.WriteGuard;
import dev.corrosion.schema.Admission;
import dev.corrosion.schema.ClusterTables;
import dev.corrosion.transport.Transport;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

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

    /**
     * What a decision rests on.
     *
     * @param answered whether a member that knows the tables of the cluster has answered
     */
    public record Findings(boolean answered, ClusterTables known, Admission.Members members) {}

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
        TableSurvey survey = askSeeds(transport, guard, addresses, patience, admission.tables());
        boolean answered = survey.firstOfMember().isDone();
        ClusterTables known = known(answered);
        // What the write rules do not accept from this sender is still a reason to ask the others.
        ClusterTables told = known.plus(survey.answers().stream()
                .flatMap(answer -> answer.tables().declarations().stream())
                .toList());
        if (!admission.isCertain(told) || !admission.isCertain(known.plus(survey.accepted()))) {
            require(askMembers(survey, answered, null));
        }
        return answered;
    }

    /**
     * Like {@link #ask}, but decides nothing, and always finds out which releases run.
     *
     * @param tables those of which the members are to tell whether they have rows
     * @param replaced the node that has the database open, and would be stopped before the start
     */
    public Findings explore(
            Transport transport,
            WriteGuard guard,
            List<InetSocketAddress> addresses,
            Duration patience,
            List<String> tables,
            @Nullable ActorId replaced) {
        TableSurvey survey = askSeeds(transport, guard, addresses, patience, tables);
        return askMembers(survey, survey.firstOfMember().isDone(), replaced);
    }

    private TableSurvey askSeeds(
            Transport transport,
            WriteGuard guard,
            List<InetSocketAddress> addresses,
            Duration patience,
            List<String> tables) {
        transport.start(new DeafListener());
        TableSurvey survey = new TableSurvey(transport, guard, stored.admitted().digest(), tables);
        CompletableFuture<Void> seeds =
                survey.ask(addresses, patience, () -> survey.firstOfMember().isDone());
        host.await(CompletableFuture.anyOf(seeds, survey.firstOfMember()), TableSurvey.PATIENCE);
        return survey;
    }

    private Findings askMembers(TableSurvey survey, boolean answered, @Nullable ActorId replaced) {
        host.await(survey.askMembers(survey.named()), TableSurvey.PATIENCE);
        return new Findings(
                answered, known(answered).plus(survey.accepted()), survey.members(stored.emptyTables(), replaced));
    }

    private ClusterTables known(boolean answered) {
        return answered ? stored.admitted() : stored.binding();
    }

    /** Returns what the database knows, for a node that has nobody to ask. */
    public Findings alone() {
        return new Findings(false, stored.binding(), new Admission.Members(Map.of(), Set.of(), stored.emptyTables()));
    }

    /**
     * Decides.
     *
     * @throws SchemaException if the schema is refused
     */
    public void require(Findings findings) {
        require(admission, findings.known(), findings.members());
    }

    static void require(Admission admission, ClusterTables known, Admission.Members members) {
        admission.objection(known, members).ifPresent(objection -> {
            throw new SchemaException(objection);
        });
    }
}
