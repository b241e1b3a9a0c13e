package dev.corrosion.spring.autoconfigure;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Internal;
import dev.corrosion.client.ClientOptions;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.spring.autoconfigure.databases.DatabaseProperties;
import dev.corrosion.spring.autoconfigure.databases.OnNamedDatabaseCondition;
import dev.corrosion.spring.autoconfigure.settings.AgentProperties;
import dev.corrosion.spring.autoconfigure.settings.CorrosionProperties;
import dev.corrosion.spring.autoconfigure.settings.PropertyCheck;
import dev.corrosion.spring.autoconfigure.settings.PropertyNames;
import dev.corrosion.spring.autoconfigure.settings.SchemaFiles;
import dev.corrosion.spring.autoconfigure.settings.TrainingRun;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.NoneNestedConditions;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.env.Environment;
import org.springframework.core.io.support.ResourcePatternResolver;

/**
 * Auto-configuration of an application that uses an agent: its {@link Corrosion} bean is a client, and the other
 * auto-configurations build on it as on a node.
 */
@AutoConfiguration(after = SslAutoConfiguration.class, before = CorrosionAutoConfiguration.class)
@ConditionalOnBooleanProperty(name = "corrosion.enabled", matchIfMissing = true)
@ConditionalOnMissingBean(name = "corrosionTestOpener") // a cluster in memory takes the place of the agent
@Conditional(CorrosionAgentClientAutoConfiguration.UsesAgent.class)
@EnableConfigurationProperties({CorrosionProperties.class, AgentProperties.class, DatabaseProperties.class})
@Internal
public final class CorrosionAgentClientAutoConfiguration {

    private static final Logger log = LoggerFactory.getLogger(CorrosionAgentClientAutoConfiguration.class);

    /** Matches if {@code corrosion.agent} is set. */
    static final class UsesAgent extends NoneNestedConditions {

        UsesAgent() {
            super(ConfigurationPhase.REGISTER_BEAN);
        }

        @ConditionalOnLocalNode
        static final class HasLocalNode {}
    }

    @Bean(destroyMethod = "close")
    @ConditionalOnMissingBean(Corrosion.class)
    CorrosionClient corrosion(
            AgentProperties agent,
            CorrosionProperties properties,
            Environment environment,
            ResourcePatternResolver resources,
            ObjectProvider<SslBundles> bundles) {
        PropertyNames.warnOfUnknown(environment);
        if (!new SchemaFiles(resources).read(properties.schema().locations()).isEmpty()) {
            log.warn(
                    "Ignoring the schema files {}: tables are declared by the agent. Copy the files to its schema directory",
                    properties.schema().locations());
        }
        return connect(agent, environment, bundles, UnaryOperator.identity());
    }

    private static CorrosionClient connect(
            AgentProperties agent,
            Environment environment,
            ObjectProvider<SslBundles> bundles,
            UnaryOperator<ClientOptions> change) {
        String name = environment.getProperty("spring.application.name", "application");
        return TrainingRun.isActive()
                ? CorrosionClient.unconnected()
                : CorrosionClient.connect(change.apply(options(agent, name, () -> bundles.getIfAvailable())));
    }

    /** A second session with the agent, which must hold the database. */
    @Bean(destroyMethod = "close")
    @Conditional(OnNamedDatabaseCondition.class)
    @ConditionalOnMissingBean
    NamedDatabases corrosionNamedDatabases(
            @Qualifier("corrosion") Corrosion global,
            AgentProperties agent,
            DatabaseProperties database,
            Environment environment,
            ObjectProvider<SslBundles> bundles) {
        PropertyCheck.below("corrosion.database.")
                .require(
                        database.held().isEmpty(),
                        "held",
                        database.held(),
                        "needs a node, but this application uses an agent: set it there");
        String name = database.all().get(0).name();
        NamedDatabases databases = new NamedDatabases(global);
        databases.add(name, connect(agent, environment, bundles, options -> options.withDatabase(name)));
        return databases;
    }

    /** @throws CorrosionException if a property is invalid */
    static ClientOptions options(AgentProperties agent, String name, Supplier<@Nullable SslBundles> bundles) {
        try {
            return ClientOptions.of(agent.agent())
                    .withName(name)
                    .withToken(agent.agentToken())
                    .withTls(agent.agentBundle() == null ? null : tls(agent.agentBundle(), bundles.get()))
                    .withTimeouts(agent.agentTimeout(), agent.agentTimeout());
        } catch (IllegalArgumentException e) {
            throw new CorrosionException("Invalid configuration properties: " + e.getMessage(), e);
        }
    }

    private static Supplier<SSLContext> tls(String bundle, @Nullable SslBundles bundles) {
        if (bundles == null) {
            throw new CorrosionException("corrosion.agent-bundle is '" + bundle
                    + "', but there are no SSL bundles: set spring.ssl.bundle.pem." + bundle + ".*");
        }
        return () -> bundles.getBundle(bundle).createSslContext();
    }
}
