package dev.corrosion.spring.listener;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.corrosion.Statement;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.spring.Change;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.LiveStreams;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests listeners of an application that uses an agent. */
class AgentListenerTests {

    static class Mailer {
        void mail(Change<Long> order) {}
    }

    @Test
    void aRunnerNeedsANodeInTheApplication() {
        CorrosionTemplate template = new CorrosionTemplate(CorrosionClient.unconnected(), new LiveStreams());
        try (CorrosionListeners listeners = new CorrosionListeners(
                template, Duration.ofSeconds(1), Duration.ofSeconds(1), 10, Duration.ZERO, () -> false)) {
            assertThatExceptionOfType(InvalidListenerException.class)
                    .isThrownBy(() -> listeners.addRunner("Migration.run", "to-cents"))
                    .withMessageContaining("remove corrosion.agent");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aNameNeedsANodeInTheApplication(Delivery delivery) throws Exception {
        CorrosionTemplate template = new CorrosionTemplate(CorrosionClient.unconnected(), new LiveStreams());
        try (CorrosionListeners listeners = new CorrosionListeners(
                template, Duration.ofSeconds(1), Duration.ofSeconds(1), 10, Duration.ZERO, () -> false)) {
            ListenerMethod method =
                    ListenerMethod.of(new Mailer(), Mailer.class, Mailer.class.getDeclaredMethod("mail", Change.class));
            ListenerSettings settings = new ListenerSettings(
                    Statement.of("SELECT id FROM orders"),
                    "mailer",
                    delivery,
                    List.of(),
                    1,
                    "",
                    StartFrom.EXISTING_ROWS);

            assertThatExceptionOfType(InvalidListenerException.class)
                    .isThrownBy(() -> listeners.add(method, settings))
                    .withMessageContaining("mail")
                    .withStackTraceContaining("remove corrosion.agent to run a node");
        }
    }
}
