package dev.corrosion.transport.quic;

import static dev.corrosion.protocol.NewerMessages.NEW_FEATURE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import dev.corrosion.ActorId;
import dev.corrosion.feature.Feature;
import dev.corrosion.feature.Payload;
import dev.corrosion.feature.Software;
import dev.corrosion.protocol.NewerMessages;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.broadcast.VersionHead;
import dev.corrosion.transport.ExchangeHandler;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Messages between a later version with a new feature, another node of that version, and the first release. */
class FeatureNegotiationTest {

    private static final Software NEWER = new Software("2.0.0", Set.of(NEW_FEATURE, Feature.MEMBER_SOFTWARE));
    private static final VersionHead HEAD = new VersionHead(new ActorId(new UUID(1, 1)), 7);

    private final TestNode newer = TestNode.open(options -> options.withSoftware(NEWER));
    private final TestNode sameVersion = TestNode.open(options -> options.withSoftware(NEWER));
    private final TestNode firstRelease = TestNode.open(options -> options.withSoftware(Software.UNANNOUNCED));

    @AfterEach
    void close() {
        List.of(newer, sameVersion, firstRelease).forEach(TestNode::close);
    }

    private void sendFrame(Payload frame) {
        newer.transport().sendFrame(sameVersion.address(), frame);
        newer.transport().sendFrame(firstRelease.address(), frame);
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

        assertThat(frames(sameVersion, 2)).containsExactly(message.complete(), Wire.encode(HEAD));
        assertThat(frames(firstRelease, 1)).containsExactly(Wire.encode(HEAD));
        assertThat(newer.listener().shed).isEmpty();
    }

    @Test
    void omitsFieldForPeersWithoutFeature() {
        sendFrame(NewerMessages.withField(HEAD, "hello"));

        byte[] complete = frames(sameVersion, 1).get(0);
        assertThat(NewerMessages.field(complete)).isEqualTo("hello");
        assertThat(Wire.decode(complete)).isEqualTo(HEAD);
        assertThat(frames(firstRelease, 1)).containsExactly(Wire.encode(HEAD));
    }

    @Test
    void filtersDatagrams() {
        await().until(() -> {
            newer.transport().sendDatagram(firstRelease.address(), NewerMessages.message("hello"));
            newer.transport().sendDatagram(firstRelease.address(), NewerMessages.withField(HEAD, "hello"));
            return !firstRelease.listener().datagrams.isEmpty();
        });
        assertThat(firstRelease.listener().datagrams)
                .allSatisfy(datagram -> assertThat(datagram.payload()).isEqualTo(Wire.encode(HEAD)));
    }

    @Test
    void failsRequestThatPeerDoesNotUnderstand() throws Exception {
        sameVersion.listener().answer = (request, responder) -> {
            responder.send(request);
            responder.end();
        };
        Payload request = NewerMessages.message("hello");

        assertThat(request(sameVersion, request).get(2, TimeUnit.MINUTES)).isEqualTo(request.complete());
        assertThatExceptionOfType(ExecutionException.class)
                .isThrownBy(() -> request(firstRelease, request).get(2, TimeUnit.MINUTES))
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
    void reportsWhetherPeerUnderstandsFeature() {
        assertThat(newer.transport().understands(sameVersion.address(), NEW_FEATURE))
                .as("no link yet")
                .isFalse();
        sendFrame(Wire.payload(HEAD));
        frames(sameVersion, 1);
        frames(firstRelease, 1);

        assertThat(newer.transport().understands(sameVersion.address(), NEW_FEATURE))
                .isTrue();
        assertThat(newer.transport().understands(firstRelease.address(), NEW_FEATURE))
                .isFalse();
        assertThat(sameVersion.listener().frames.get(0).from().understands(NEW_FEATURE))
                .isTrue();
        assertThat(sameVersion.listener().frames.get(0).from().software()).isEqualTo(NEWER);
    }

    @Test
    void omitsFieldAfterPeerWasDowngraded() {
        sendFrame(NewerMessages.withField(HEAD, "hello"));
        frames(sameVersion, 1);
        sameVersion.close();
        try (TestNode older = TestNode.open(
                options -> options.withSoftware(Software.UNANNOUNCED).withBind(sameVersion.address()))) {
            await().until(() -> {
                newer.transport().sendFrame(older.address(), NewerMessages.withField(HEAD, "hello"));
                return !older.listener().frames.isEmpty();
            });
            assertThat(older.listener().frames)
                    .allSatisfy(frame -> assertThat(frame.payload()).isEqualTo(Wire.encode(HEAD)));
            assertThat(newer.transport().understands(older.address(), NEW_FEATURE))
                    .isFalse();
        }
    }
}
