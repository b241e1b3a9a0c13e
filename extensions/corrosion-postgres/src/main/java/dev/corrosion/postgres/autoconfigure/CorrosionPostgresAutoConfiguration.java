package dev.corrosion.postgres.autoconfigure;

import dev.corrosion.Corrosion;
import dev.corrosion.postgres.server.TlsUpgrade;
import dev.corrosion.spring.CorrosionDatabases;
import dev.corrosion.spring.autoconfigure.ConditionalOnLocalNode;
import dev.corrosion.spring.autoconfigure.CorrosionAutoConfiguration;
import dev.corrosion.spring.autoconfigure.settings.BundlePasswords;
import dev.corrosion.spring.internal.Databases;
import dev.corrosion.spring.internal.PortCondition;
import org.springframework.aot.hint.annotation.RegisterReflectionForBinding;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.env.Environment;

/**
 * Auto-configuration of the server for clients of PostgreSQL. Inactive unless {@code corrosion.postgres.port} is set, and in
 * applications that use an agent.
 */
@AutoConfiguration(
        after = CorrosionAutoConfiguration.class,
        afterName = "org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration")
@ConditionalOnBean(Corrosion.class)
@ConditionalOnLocalNode
@Conditional(CorrosionPostgresAutoConfiguration.HasPort.class)
@EnableConfigurationProperties(CorrosionPostgresProperties.class)
@RegisterReflectionForBinding(TokenProperties.class)
public final class CorrosionPostgresAutoConfiguration {

    static final class HasPort extends PortCondition {
        HasPort() {
            super("corrosion.postgres.port");
        }
    }

    @Bean
    @ConditionalOnMissingBean
    PostgresServerLifecycle corrosionPostgresServer(
            Corrosion corrosion,
            ObjectProvider<CorrosionDatabases> databases,
            CorrosionPostgresProperties properties,
            ObjectProvider<SslBundles> bundles,
            Environment environment) {
        String bundle = properties.ssl().bundle();
        TlsUpgrade tls = null;
        if (bundle != null) {
            BundlePasswords.requireResolved(Binder.get(environment), bundle);
            boolean need = properties.ssl().clientAuth() == CorrosionPostgresProperties.ClientAuth.NEED;
            tls = new BundleTls(bundles.getIfAvailable(), bundle, need);
        }
        return new PostgresServerLifecycle(
                Databases.of(corrosion, databases), properties.options(tls, TokenProperties.bind(environment)));
    }
}
