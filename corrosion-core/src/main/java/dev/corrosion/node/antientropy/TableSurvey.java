package dev.corrosion.node.antientropy;

import dev.corrosion.ActorId;
import dev.corrosion.feature.Feature;
import dev.corrosion.node.runtime.SingleReplyExchange;
import dev.corrosion.node.security.WriteGuard;
import dev.corrosion.protocol.KnownTables;
import dev.corrosion.protocol.TableDeclaration;
import dev.corrosion.schema.Admission;
import dev.corrosion.transport.Contact;
import dev.corrosion.transport.Peer;
import dev.corrosion.transport.Transport;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Asks nodes which tables they declare and know. An answer is the evidence that a release is running: membership
 * still lists a node for a while after it was killed. Thread-safe.
 */
final class TableSurvey {

    /** How long a caller waits in all. A node that does not answer a probe costs much less. */
    static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final Duration FIRST_PROBE = Duration.ofSeconds(1);

    /** A member that is taken for stopped cannot object, so it gets more than one chance. */
    private static final Duration MEMBER_PATIENCE = Duration.ofSeconds(3);

    private static final int AT_ONCE = 64;

    record Answer(Peer from, KnownTables tables) {}

    private record Question(InetSocketAddress address, Duration patience) {}

    private final KnownTables.Joining inquiry;
    private final Transport transport;
    private final WriteGuard guard;
    private final CompletableFuture<Answer> firstOfMember = new CompletableFuture<>();
    private final Map<Question, CompletableFuture<?>> asked = new HashMap<>();
    private final Map<InetSocketAddress, Answer> answers = new LinkedHashMap<>();

    /** Of the last declarations that were received, so that the other nodes do not send the same again. */
    private volatile long digest;

    /** @param tables those of which the nodes are to tell whether they have rows */
    TableSurvey(Transport transport, WriteGuard guard, long digest, List<String> tables) {
        this.guard = guard;
        this.transport = transport;
        this.digest = digest;
        this.inquiry = KnownTables.Joining.inquiry(tables);
    }

    /** Asks these nodes, and then the members that the answers name. Does not fail. */
    CompletableFuture<Void> askMembers(List<InetSocketAddress> addresses) {
        return ask(addresses, MEMBER_PATIENCE, () -> false)
                .thenCompose(done -> ask(named(), MEMBER_PATIENCE, () -> false));
    }

    /** Returns the members that the answers name. */
    List<InetSocketAddress> named() {
        return answers().stream()
                .flatMap(one -> one.tables().joining().members().stream())
                .distinct()
                .toList();
    }

    /**
     * Completes when these nodes have answered or failed to, or when the answers so far are enough. Does not fail.
     *
     * @param patience how long a node may stay silent
     */
    CompletableFuture<Void> ask(List<InetSocketAddress> addresses, Duration patience, BooleanSupplier enough) {
        int batch = Math.min(addresses.size(), AT_ONCE);
        return CompletableFuture.allOf(addresses.subList(0, batch).stream()
                        .map(address -> ask(address, patience))
                        .toArray(CompletableFuture<?>[]::new))
                .thenCompose(done -> batch == addresses.size() || enough.getAsBoolean()
                        ? CompletableFuture.completedFuture(null)
                        : ask(addresses.subList(batch, addresses.size()), patience, enough));
    }

    private synchronized CompletableFuture<?> ask(InetSocketAddress address, Duration patience) {
        Question question = new Question(address, patience);
        CompletableFuture<?> done =
                answers.containsKey(address) ? CompletableFuture.completedFuture(null) : asked.get(question);
        if (done == null) {
            done = probe(address, FIRST_PROBE, patience)
                    .thenCompose(contact -> contact == Contact.ANSWERED
                            ? SingleReplyExchange.ask(
                                            transport, address, new KnownTables(List.of(), digest, List.of(), inquiry))
                                    .thenAccept(answer -> answered(address, answer))
                            : CompletableFuture.completedFuture(null))
                    .exceptionally(failure -> null); // it does not count as running
            asked.put(question, done);
        }
        return done;
    }

    /** A probe is a single packet, which may be lost or slow. So each further one waits a second longer. */
    private CompletableFuture<Contact> probe(InetSocketAddress address, Duration wait, Duration left) {
        return transport
                .probe(address, wait)
                .thenCompose(contact -> contact == Contact.SILENT && left.compareTo(wait) > 0
                        ? probe(address, wait.plus(FIRST_PROBE), left.minus(wait))
                        : CompletableFuture.completedFuture(contact));
    }

    private void answered(InetSocketAddress address, SingleReplyExchange.Answer reply) {
        if (reply.message() instanceof KnownTables tables) {
            Answer answer = new Answer(reply.from(), tables);
            synchronized (this) {
                answers.put(address, answer);
                if (accepted(answer).size() == tables.declarations().size()) {
                    digest = tables.digest();
                }
            }
            if (!tables.joining().isNew()) {
                firstOfMember.complete(answer);
            }
        }
    }

    /** Completes with the first answer of a node that is not new, and thus knows the tables of its cluster. */
    CompletableFuture<Answer> firstOfMember() {
        return firstOfMember;
    }

    synchronized List<Answer> answers() {
        return List.copyOf(answers.values());
    }

    /** Returns the declarations in all answers that the write rules accept from their senders. */
    List<TableDeclaration> accepted() {
        return answers().stream().flatMap(answer -> accepted(answer).stream()).toList();
    }

    private List<TableDeclaration> accepted(Answer answer) {
        return answer.tables().declarations().stream()
                .filter(one ->
                        guard.mayWrite(answer.from().credentials(), one.shape().name()))
                .toList();
    }

    /** @param emptyHere the tables without rows on this node, which count if no member tells of its rows */
    Admission.Members members(Set<String> emptyHere) {
        return members(emptyHere, null);
    }

    /** @param replaced does not count as running */
    synchronized Admission.Members members(Set<String> emptyHere, @Nullable ActorId replaced) {
        Map<Long, String> running = new HashMap<>();
        answers.forEach((address, answer) -> answer.tables().own().stream()
                .filter(id -> !answer.from().actorId().equals(replaced))
                .forEach(id -> running.putIfAbsent(id, address.getHostString() + ":" + address.getPort())));
        List<List<String>> told = answers.values().stream()
                .filter(one -> one.from().understands(Feature.EMPTY_TABLES)
                        && !one.tables().joining().isNew())
                // Its rows may be those of the very release that is in question.
                .filter(one -> one.tables().joining().proposed().isEmpty())
                .map(one -> one.tables().joining().tables())
                .toList();
        Set<String> empty = new HashSet<>(told.isEmpty() ? emptyHere : told.get(0));
        told.forEach(tables -> empty.retainAll(Set.copyOf(tables)));
        Set<Long> stopped = new HashSet<>();
        answers.values().forEach(one -> stopped.addAll(one.tables().joining().stopped()));
        return new Admission.Members(running, stopped, empty);
    }
}
