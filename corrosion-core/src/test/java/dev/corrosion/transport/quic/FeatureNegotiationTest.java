package dev.corrosion.transport.quic;

import static dev.corrosion.protocol.NewerMessages.NEW_FEATURE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import dev.corrosion.ActorId;
import dev.corrosion.feature.Payload;
import dev.corrosion.feature.Software;
import dev.corrosion.protocol.NewerMessages;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.broadcast.VersionHead;
import dev.corrosion.transport.ExchangeHandler;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Messages between a later release with a new feature, another node of that release, and the oldest supported one. */
class FeatureNegotiationTest {

    private static final Software NEWER = new Software("2.0.0", NewerMessages.FEATURES);
    private static final VersionHead HEAD = new VersionHead(new ActorId(new UUID(1, 1)), 7);

    private final TestNode newer = TestNode.open(options -> options.withSoftware(NEWER));
    private final TestNode sameRelease = TestNode.open(options -> options.withSoftware(NEWER));
    private final TestNode oldest = TestNode.open(options -> options.withSoftware(Software.OLDEST));

    @AfterEach
    void close() {
        List.of(newer, sameRelease, oldest).forEach(TestNode::close);
    }

    private void sendFrame(Payload frame) {
        newer.transport().sendFrame(sameRelease.address(), frame);
        newer.transport().sendFrame(oldest.address(), frame);
    }

    private static List<byte[]> frames(TestNode node, int count) {
        await().until(() -> node.listener().frames.size() >= count);
        return node.listener().frames.stream()
                .map(RecordingListener.Delivered::payload)
                .toList();
    }

    @Test
    void sendsMessageOnlyToPeersThatUnderstandIt() {
        Payload message = NewerMessages.message("hello");
        sendFrame(message);
        sendFrame(Wire.payload(HEAD));

        assertThat(frames(sameRelease, 2)).containsExactly(message.complete(), Wire.encode(HEAD));
        assertThat(frames(oldest, 1)).containsExactly(Wire.encode(HEAD));
        assertThat(newer.listener().shed).isEmpty();
    }

    @Test
    void omitsFieldForPeersWithoutFeature() {
        sendFrame(NewerMessages.withField(HEAD, "hello"));

        byte[] complete = frames(sameRelease, 1).get(0);
        assertThat(NewerMessages.field(complete)).isEqualTo("hello");
        assertThat(Wire.decode(complete)).isEqualTo(HEAD);
        assertThat(frames(oldest, 1)).containsExactly(Wire.encode(HEAD));
    }

    @Test
    void filtersDatagrams() {
        await().until(() -> {
            newer.transport().sendDatagram(oldest.address(), NewerMessages.message("hello"));
            newer.transport().sendDatagram(oldest.address(), NewerMessages.withField(HEAD, "hello"));
            return !oldest.listener().datagrams.isEmpty();
        });
        assertThat(oldest.listener().datagrams)
                .allSatisfy(datagram -> assertThat(datagram.payload()).isEqualTo(Wire.encode(HEAD)));
    }

    @Test
    void failsRequestThatPeerDoesNotUnderstand() throws Exception {
        sameRelease.listener().answer = (request, responder) -> {
            responder.send(request);
            responder.end();
        };
        Payload request = NewerMessages.message("hello");

        assertThat(request(sameRelease, request).get(2, TimeUnit.MINUTES)).isEqualTo(request.complete());
        assertThatExceptionOfType(ExecutionException.class)
                .isThrownBy(() -> request(oldest, request).get(2, TimeUnit.MINUTES))
                .withCauseInstanceOf(IOException.class)
                .withMessageContaining("does not understand");
    }

    private CompletableFuture<byte[]> request(TestNode peer, Payload request) {
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        newer.transport().exchange(peer.address(), request, new ExchangeHandler() {
            @Override
            public CompletionStage<?> onFrame(byte[] frame) {
                answer.complete(frame);
                return CompletableFuture.completedFuture(null);
            }

            @Override
            public void onEnd() {}

            @Override
            public void onFailure(Throwable cause) {
                answer.completeExceptionally(cause);
            }
        });
        return answer;
    }

    @Test
    void reportsLinksAndFeaturesOfPeers() {
        assertThat(newer.transport().hasLink(sameRelease.address()))
                .as("no link yet")
                .isFalse();
        sendFrame(Wire.payload(HEAD));
        frames(sameRelease, 1);
        frames(oldest, 1);

        assertThat(newer.transport().hasLink(sameRelease.address())).isTrue();
        assertThat(oldest.listener().frames.get(0).from().software()).isEqualTo(NEWER);
        assertThat(sameRelease.listener().frames.get(0).from().understands(NEW_FEATURE))
                .isTrue();
        assertThat(sameRelease.listener().frames.get(0).from().software()).isEqualTo(NEWER);
    }

    @Test
    void omitsFieldAfterPeerWasDowngraded() {
        sendFrame(NewerMessages.withField(HEAD, "hello"));
        frames(sameRelease, 1);
        sameRelease.close();
        try (TestNode older =
                TestNode.open(options -> options.withSoftware(Software.OLDEST).withBind(sameRelease.address()))) {
            await().until(() -> {
                newer.transport().sendFrame(older.address(), NewerMessages.withField(HEAD, "hello"));
                return !older.listener().frames.isEmpty();
            });
            assertThat(older.listener().frames)
                    .allSatisfy(frame -> assertThat(frame.payload()).isEqualTo(Wire.encode(HEAD)));
        }
    }
}
