package dev.corrosion.spring.autoconfigure.settings;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties of an application that uses a node of another process, an agent, instead of its own.
 *
 * @param agent URLs of one or more agents, such as http://127.0.0.1:8788. If set, this application runs no node of its
 *     own, and uses the first agent that answers.
 * @param agentToken Access token for the HTTP API of the agent.
 * @param agentBundle Name of the SSL bundle for HTTPS connections to the agent. The bundle has the certificates to
 *     trust, and optionally a client certificate for this application. Default: the certificates that the JVM trusts.
 * @param agentTimeout Maximum time to wait for a connection to an agent when the application starts, and afterwards for
 *     each answer of the agent.
 */
@ConfigurationProperties("corrosion")
public record AgentProperties(
        @DefaultValue List<String> agent,
        @Nullable String agentToken,
        @Nullable String agentBundle,
        @DefaultValue("30s") Duration agentTimeout) {}
