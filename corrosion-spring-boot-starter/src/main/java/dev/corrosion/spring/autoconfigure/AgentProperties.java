package dev.corrosion.spring.autoconfigure;

import dev.corrosion.Internal;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties of an application that uses a node of another process, an agent, instead of its own.
 *
 * @param agent Addresses of agents, such as http://127.0.0.1:8788. If set, this application runs no node and uses the
 *     first agent that answers.
 * @param agentToken Access token for the HTTP API of the agent.
 * @param agentBundle SSL bundle with the certificates that the agent is trusted by, and optionally one for this
 *     application. Default: the trusted certificates of the JVM.
 * @param agentTimeout Maximum time to wait for an agent at the start, and for an answer later.
 */
@ConfigurationProperties("corrosion")
@Internal
public record AgentProperties(
        @DefaultValue List<String> agent,
        @Nullable String agentToken,
        @Nullable String agentBundle,
        @DefaultValue("30s") Duration agentTimeout) {}
