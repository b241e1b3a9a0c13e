package dev.corrosion.node.antientropy;

import dev.corrosion.node.runtime.SingleReplyExchange;
import dev.corrosion.node.security.WriteGuard;
import dev.corrosion.protocol.KnownTables;
import dev.corrosion.protocol.TableDeclaration;
import dev.corrosion.transport.Contact;
import dev.corrosion.transport.Peer;
import dev.corrosion.transport.Transport;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Asks nodes which tables they declare and know, each of them once. An answer is the evidence that a release is running: membership
 * still lists a node for a while after it was killed. Thread-safe.
 */
final class TableSurvey {

    /** How long a caller waits in all. A node that does not answer a probe costs much less. */
    static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final Duration PROBE_PATIENCE = Duration.ofSeconds(1);

    private static final int AT_ONCE = 64;

    record Answer(Peer from, KnownTables tables) {}

    private final Transport transport;
    private final WriteGuard guard;
    private final CompletableFuture<Answer> firstOfMember = new CompletableFuture<>();
    private final Map<InetSocketAddress, CompletableFuture<?>> asked = new HashMap<>();
    private final Map<InetSocketAddress, Answer> answers = new LinkedHashMap<>();

    /** Of the last declarations that were received, so that the other nodes do not send the same again. */
    private volatile long digest;

    TableSurvey(Transport transport, WriteGuard guard, long digest) {
        this.guard = guard;
        this.transport = transport;
        this.digest = digest;
    }

    /** Completes when these nodes have answered or failed to, or when the answers so far are enough. Does not fail. */
    CompletableFuture<Void> ask(List<InetSocketAddress> addresses, BooleanSupplier enough) {
        int batch = Math.min(addresses.size(), AT_ONCE);
        return CompletableFuture.allOf(
                        addresses.subList(0, batch).stream().map(this::ask).toArray(CompletableFuture<?>[]::new))
                .thenCompose(done -> batch == addresses.size() || enough.getAsBoolean()
                        ? CompletableFuture.completedFuture(null)
                        : ask(addresses.subList(batch, addresses.size()), enough));
    }

    private synchronized CompletableFuture<?> ask(InetSocketAddress address) {
        CompletableFuture<?> done = asked.get(address);
        if (done == null) {
            done = transport
                    .probe(address, PROBE_PATIENCE)
                    .thenCompose(contact -> contact == Contact.ANSWERED
                            ? SingleReplyExchange.ask(transport, address, question())
                                    .thenAccept(answer -> answered(address, answer))
                            : CompletableFuture.completedFuture(null))
                    .exceptionally(failure -> null); // it does not count as running
            asked.put(address, done);
        }
        return done;
    }

    private KnownTables question() {
        return new KnownTables(List.of(), digest, List.of(), KnownTables.Joining.INQUIRY);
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

    /** See {@link dev.corrosion.schema.Admission#objection}. */
    synchronized Map<Long, String> running() {
        Map<Long, String> running = new HashMap<>();
        answers.forEach((address, answer) -> answer.tables()
                .own()
                .forEach(id -> running.putIfAbsent(id, address.getHostString() + ":" + address.getPort())));
        return running;
    }
}
