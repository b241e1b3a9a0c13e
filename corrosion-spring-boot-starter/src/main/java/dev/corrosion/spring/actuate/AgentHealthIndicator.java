package dev.corrosion.spring.actuate;

import dev.corrosion.client.CorrosionClient;
import dev.corrosion.client.diagnosis.Diagnosis;
import dev.corrosion.client.diagnosis.Finding;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;

/**
 * Health indicator {@code corrosion} of an application that uses an agent. The status is DOWN if no agent has answered for
 * 30 s, and UP while an agent restarts. The agent's diagnosis is a detail and does not affect it.
 */
public final class AgentHealthIndicator extends AbstractHealthIndicator {

    private static final Duration TOLERATED = Duration.ofSeconds(30);

    private final CorrosionClient client;
    private final Supplier<List<Finding>> diagnosis;

    public AgentHealthIndicator(CorrosionClient client) {
        super("Failed to read the state of the connection to the agent");
        this.client = client;
        this.diagnosis = Diagnosis.forHealthOfAgent(client);
    }

    @Override
    protected void doHealthCheck(Health.Builder builder) {
        try {
            check(builder);
        } catch (VirtualMachineError | LinkageError e) { // the process has reached a limit; Spring would answer 500
            builder.down(e);
        }
    }

    private void check(Health.Builder builder) {
        CorrosionClient.Connection connection = client.connection();
        builder.status(connection.lostFor().compareTo(TOLERATED) < 0 ? "UP" : "DOWN");
        connection.agent().ifPresent(agent -> builder.withDetail("agent", agent.toString()));
        connection.problem().ifPresent(problem -> builder.withDetail("problem", problem));
        List<Finding> findings = connection.agent().isPresent()
                ? diagnosis.get()
                : List.of(Finding.incomplete(connection.problem().orElse("no agent is connected")));
        builder.withDetail("diagnosis", findings.stream().map(Finding::details).toList());
    }
}
