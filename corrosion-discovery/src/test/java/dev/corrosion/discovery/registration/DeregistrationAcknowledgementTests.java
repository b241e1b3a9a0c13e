package dev.corrosion.discovery.registration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import dev.corrosion.AcknowledgedWrite;
import dev.corrosion.Acknowledgement;
import dev.corrosion.ActorId;
import dev.corrosion.Corrosion;
import dev.corrosion.Member;
import dev.corrosion.NodeStatus;
import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import dev.corrosion.discovery.registration.ApplicationRows.DeregistrationResult;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Acknowledgement of deregistrations by other members, and the resulting delay of the shutdown. */
@NullUnmarked
class DeregistrationAcknowledgementTests {

    private static final ActorId ID = new ActorId(new UUID(1, 1));
    private static final Duration DELAY = Duration.ofMillis(500);

    private final Corrosion corrosion = mock();
    private final NodeStatus status = mock();
    private final List<Member> members = new ArrayList<>();

    @BeforeEach
    void mockNode() {
        when(corrosion.actorId()).thenReturn(ID);
        when(corrosion.status()).thenReturn(status);
        when(status.members()).thenReturn(members);
    }

    private void members(Member.State state, int count) {
        for (int i = 0; i < count; i++) {
            ActorId id = new ActorId(new UUID(2, members.size()));
            members.add(new Member(id, "n", "", new InetSocketAddress(1), state, 0, Instant.EPOCH, null));
        }
    }

    private DeregistrationResult remove() {
        when(status.actorId()).thenReturn(ID);
        when(status.startedAt()).thenReturn(Instant.EPOCH);
        when(corrosion.write(any(Statement[].class))).thenReturn(new WriteResult(ID, 1, List.of(1L)));
        ApplicationRows rows = new ApplicationRows(
                corrosion,
                Registrations.machine(),
                new CurrentHost("127.0.0.1", () -> "127.0.0.1"),
                id -> Optional.of(new WantedInstance(
                        CorrosionRegistration.builder("orders", "n", "127.0.0.1")
                                .instanceId(id)
                                .build(),
                        WantedInstance.Phase.REGISTERED,
                        HealthReport.UP,
                        null)));
        List<String> ids = List.of("a", "b");
        ids.forEach(rows::publish);
        return rows.remove(ids, false, DELAY, written -> {});
    }

    private void mockAcknowledgement(boolean sufficient) {
        WriteResult result = new WriteResult(ID, 1, List.of(1L));
        when(corrosion.write(any(Acknowledgement.class), any(Statement[].class)))
                .thenReturn(new AcknowledgedWrite(result, sufficient, List.of(), List.of()));
    }

    @Test
    void requestsAcknowledgementOfAllPresentMembersInOneTransaction() {
        members(Member.State.ALIVE, 2);
        members(Member.State.SUSPECT, 1);
        members(Member.State.DOWN, 5);
        members(Member.State.LEFT, 5);
        mockAcknowledgement(true);
        assertThat(remove()).isEqualTo(DeregistrationResult.ACKNOWLEDGED);
        verify(corrosion).write(eq(new Acknowledgement(3, 1, DELAY)), any(Statement.class), any(Statement.class));
    }

    @Test
    void reportsMissingAcknowledgement() {
        members(Member.State.ALIVE, 1);
        mockAcknowledgement(false);
        assertThat(remove()).isEqualTo(DeregistrationResult.NOT_ACKNOWLEDGED);
    }

    @Test
    void requestsNoAcknowledgementWithoutMembersOrWithTooMany() {
        members(Member.State.DOWN, 1);
        assertThat(remove()).isEqualTo(DeregistrationResult.NO_MEMBERS);
        members(Member.State.ALIVE, 65);
        assertThat(remove()).isEqualTo(DeregistrationResult.NOT_REQUESTED);
        verify(corrosion, never()).write(any(Acknowledgement.class), any(Statement[].class));
    }

    @Test
    void calculatesRemainingDelay() {
        RegistrationRules rules = new RegistrationRules(true, true, true, DELAY);
        Duration passed = Duration.ofMillis(10);
        assertThat(rules.remainingDelay(DeregistrationResult.NO_MEMBERS, passed))
                .isZero();
        assertThat(rules.remainingDelay(DeregistrationResult.ACKNOWLEDGED, passed))
                .isEqualTo(RegistrationRules.ACKNOWLEDGED_DELAY);
        assertThat(rules.remainingDelay(DeregistrationResult.ACKNOWLEDGED, Duration.ofMillis(480)))
                .isEqualTo(Duration.ofMillis(20));
        assertThat(rules.remainingDelay(DeregistrationResult.NOT_REQUESTED, passed))
                .isEqualTo(Duration.ofMillis(490));
        assertThat(rules.remainingDelay(DeregistrationResult.NOT_ACKNOWLEDGED, Duration.ofMillis(501)))
                .isZero();
    }
}
