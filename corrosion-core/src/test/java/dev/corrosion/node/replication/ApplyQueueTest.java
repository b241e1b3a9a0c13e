package dev.corrosion.node.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.PackedKey;
import dev.corrosion.crdt.replica.Replica;
import dev.corrosion.ledger.Ledger;
import dev.corrosion.ledger.PartialVersions;
import dev.corrosion.ledger.VersionRange;
import dev.corrosion.node.runtime.NodeCounters;
import dev.corrosion.node.runtime.VirtualEventLoop;
import dev.corrosion.protocol.broadcast.Changes;
import dev.corrosion.protocol.broadcast.EmptyVersions;
import dev.corrosion.protocol.broadcast.VersionPart;
import dev.corrosion.store.Database;
import dev.corrosion.store.DatabaseOptions;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Transactions in which received messages are applied. */
class ApplyQueueTest {

    private static final ActorId SELF = new ActorId(new UUID(0, 1));
    private static final ActorId PEER = new ActorId(new UUID(0, 2));

    /** Version that is urgent in these tests. */
    private static final long URGENT = 100;

    private final VirtualEventLoop loop = new VirtualEventLoop();
    private final NodeCounters counters = new NodeCounters(System::nanoTime);
    private final PriorityTables priority = new PriorityTables();
    private final Database database;
    private final Applier applier;
    private final ApplyQueue queue;

    ApplyQueueTest(@TempDir Path directory) {
        Replica replica = new Replica(() -> SELF);
        database = Database.open(directory.resolve("data.db"), DatabaseOptions.DEFAULTS, replica);
        Ledger ledger = database.writeInternal(connection -> {
                    Ledger.createTables(connection);
                    PartialVersions.createTable(connection);
                    return Ledger.load(connection, SELF, 0);
                })
                .join();
        applier = new Applier(
                replica,
                ledger,
                counters,
                new OutdatedListener(() -> {}),
                received -> true,
                priority,
                Clock.systemUTC());
        queue = new ApplyQueue(
                database,
                applier,
                loop,
                priority,
                received -> received.message() instanceof Changes || version(received) == URGENT);
    }

    @AfterEach
    void close() {
        database.close();
    }

    private static long version(ReceivedVersions received) {
        return ((EmptyVersions) received.message()).ranges().get(0).first();
    }

    private CompletableFuture<Void> submit(long version) {
        EmptyVersions message = new EmptyVersions(PEER, List.of(new VersionRange(version, version)));
        return queue.submit(new ReceivedVersions(PEER, message, null)).settled();
    }

    @Test
    void messagesOfTwentyMillisecondsShareATransaction() {
        submit(1).join(); // the first one after a pause is applied at once
        List<CompletableFuture<Void>> gathered = List.of(submit(2), submit(3), submit(4));

        loop.advance(ApplyQueue.GATHERING.minusMillis(1));
        assertThat(gathered).noneMatch(CompletableFuture::isDone);

        loop.advance(ApplyQueue.GATHERING);
        gathered.forEach(CompletableFuture::join);
        assertThat(counters.batchesApplied.sum()).isEqualTo(2);
    }

    @Test
    void urgentMessageIsAppliedAtOnceWithThoseBeforeIt() {
        submit(1).join();
        CompletableFuture<Void> before = submit(2);

        submit(URGENT).join();

        assertThat(before).isCompleted();
        assertThat(counters.batchesApplied.sum()).isEqualTo(2);
    }

    @Test
    void readEndsTheGathering() {
        submit(1).join();
        CompletableFuture<Void> gathered = submit(2);

        queue.applyGathered().join();

        assertThat(gathered).isCompleted();
    }

    @Test
    void versionThatPassesATransactionReleasesNoHeldOne() {
        priority.set(Set.of("services"));
        queue.submit(late("todo", 2).received).settled().join();

        database.writeInternal(applier.taskAhead(List.of(late("services", 1)))).join();

        assertThat(counters.versionsApplied.sum()).isOne();
        queue.submit(new ApplyEvent.Tick()).settled().join();
        assertThat(counters.versionsApplied.sum()).isEqualTo(2);
    }

    @Test
    void heldVersionThatPassesLeavesTheNodeInconsistentUntilEarlierOnesArrive() {
        priority.set(Set.of("services"));
        queue.submit(late("services", 2).received).settled().join();
        assertThat(applier.heldWithPriority(Duration.ZERO)).hasSize(1);
        assertThat(applier.heldWithPriority(Duration.ofDays(1))).isEmpty();

        database.writeInternal(applier.taskAhead(List.of(late("services", 2)))).join();

        assertThat(applier.holdBack().versions()).isEmpty();
        assertThat(applier.holdBack().isConsistent()).isFalse();
        queue.submit(late("todo", 1).received).settled().join();
        assertThat(applier.holdBack().isConsistent()).isTrue();
    }

    private static PendingVersion late(String table, long version) {
        Change change =
                new Change(table, PackedKey.pack(List.of(1L)), Change.SENTINEL, null, 1, version, PEER, 1, 0, "0");
        VersionPart part = new VersionPart(PEER, version, 0, 0, true, List.of(change));
        return new PendingVersion(
                new ReceivedVersions(PEER, new Changes(List.of(part)), null),
                part,
                true,
                -HoldBackQueue.MAX_PRIORITY_DELAY.toNanos());
    }

    @ParameterizedTest
    @CsvSource({"services, 499, 0", "services, 500, 1", "checks, 500, 0"})
    void priorityOvertakesABacklogAfterHalfASecond(String table, long waited, long outOfOrder) {
        priority.set(Set.of("services"));
        CompletableFuture<Boolean> free = new CompletableFuture<>();
        CompletableFuture<Boolean> blocker = database.writeInternal(connection -> free.join());
        LongStream.rangeClosed(1, 2500).mapToObj(this::submit).forEach(settled -> assertThat(settled)
                .isNotDone());
        Change change = new Change(table, PackedKey.pack(List.of(1L)), Change.SENTINEL, null, 1, 2501, PEER, 1, 0, "0");
        Changes registration = new Changes(List.of(new VersionPart(PEER, 2501, 0, 0, true, List.of(change))));
        CompletableFuture<Void> last =
                queue.submit(new ReceivedVersions(PEER, registration, null)).settled();

        loop.advance(Duration.ofMillis(waited));
        free.complete(true);
        blocker.join();
        last.join();

        assertThat(counters.versionsOutOfOrder.sum()).isEqualTo(outOfOrder);
        assertThat(counters.versionsApplied.sum()).isOne();
    }
}
