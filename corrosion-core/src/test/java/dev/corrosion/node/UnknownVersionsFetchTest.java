package dev.corrosion.node;

import static dev.corrosion.node.TestCluster.NO_SECRET;
import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.ledger.Fingerprint;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.node.runtime.ClusterBinding;
import dev.corrosion.node.runtime.DeafListener;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.broadcast.Changes;
import dev.corrosion.protocol.broadcast.EmptyVersions;
import dev.corrosion.protocol.message.Message;
import dev.corrosion.protocol.sync.SyncBuckets;
import dev.corrosion.protocol.sync.SyncFetch;
import dev.corrosion.protocol.sync.SyncHolds;
import dev.corrosion.transport.ExchangeHandler;
import dev.corrosion.transport.Transport;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fetches of versions that this node does not hold, since another node had its address before. */
class UnknownVersionsFetchTest {

    private final TestCluster cluster;

    UnknownVersionsFetchTest(@TempDir Path directory) {
        cluster = new TestCluster(directory);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void omitsVersionsThatItDoesNotHold() {
        Corrosion node = cluster.start("a");
        TestCluster.add(node, "1");
        TestCluster.add(node, "1b");
        node.write(Statement.of("UPDATE todo SET title = 'x' WHERE id = '1'")); // no change of version 1 remains
        ActorId unknown = new ActorId(new UUID(1, 2));

        List<Message> answers = fetch(
                node,
                new SyncFetch.Wanted(unknown, RangeSet.EMPTY.plus(1, 5)),
                new SyncFetch.Wanted(node.actorId(), RangeSet.EMPTY.plus(2, 9)));

        assertThat(answers).noneMatch(EmptyVersions.class::isInstance).hasSize(1);
        assertThat(((Changes) answers.get(0)).parts())
                .allMatch(part -> part.actor().equals(node.actorId()))
                .extracting(part -> part.version())
                .containsExactlyInAnyOrder(2L, 3L);
    }

    private List<Message> fetch(Corrosion node, SyncFetch.Wanted... wanted) {
        CorrosionOptions options = cluster.options("asker", NO_SECRET).build();
        List<Message> answers = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> done = new CompletableFuture<>();
        try (Transport asker = new ProcessHost()
                .openTransport(options, ClusterBinding.of(options, List::of), new ActorId(UUID.randomUUID()))) {
            asker.start(new DeafListener());
            Fingerprint horizon = Horizon.NONE.fingerprint();
            SyncFetch question = new SyncFetch(List.of(wanted), horizon, new SyncBuckets(List.of(0L), horizon));
            asker.exchange(node.status().address(), Wire.payload(question), new ExchangeHandler() {
                @Override
                public CompletionStage<?> onFrame(byte[] frame) {
                    answers.add(Wire.decode(frame));
                    return CompletableFuture.completedFuture(null);
                }

                @Override
                public void onEnd() {
                    done.complete(null);
                }

                @Override
                public void onFailure(Throwable cause) {
                    done.completeExceptionally(cause);
                }
            });
            done.join();
        }
        return answers.stream().filter(answer -> !(answer instanceof SyncHolds)).toList();
    }
}
