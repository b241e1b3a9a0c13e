package dev.corrosion.http.autoconfigure;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.http.ApiExtension;
import dev.corrosion.http.ApiMount;
import dev.corrosion.http.HttpApi;
import dev.corrosion.http.HttpApiOptions;
import dev.corrosion.spring.CorrosionDatabases;
import dev.corrosion.spring.SchemaReloader;
import dev.corrosion.spring.autoconfigure.ConditionalOnLocalNode;
import dev.corrosion.spring.autoconfigure.CorrosionAutoConfiguration;
import dev.corrosion.spring.autoconfigure.settings.BundlePasswords;
import dev.corrosion.spring.internal.ConditionalOnSetting;
import dev.corrosion.spring.internal.Databases;
import dev.corrosion.spring.internal.PortCondition;
import dev.corrosion.spring.internal.ServerBundle;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.AnyNestedCondition;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.env.Environment;

/**
 * Auto-configuration of the HTTP API and, if {@code corrosion.http.port} is set, of its own web server. Inactive unless that
 * property or {@code corrosion.http.base-path} is set, and in applications that use an agent, which has the API.
 */
@AutoConfiguration(
        after = CorrosionAutoConfiguration.class,
        afterName = "org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration")
@ConditionalOnBean(Corrosion.class)
@ConditionalOnLocalNode
@Conditional(CorrosionHttpAutoConfiguration.IsWanted.class)
@EnableConfigurationProperties(CorrosionHttpProperties.class)
public final class CorrosionHttpAutoConfiguration {

    /** Matches if the HTTP API is to be served by its own web server, by WebFlux, or by both. */
    static final class IsWanted extends AnyNestedCondition {

        IsWanted() {
            super(ConfigurationPhase.REGISTER_BEAN);
        }

        @Conditional(HasPort.class)
        static final class OnItsOwnPort {}

        @ConditionalOnSetting("corrosion.http.base-path")
        static final class InWebFlux {}
    }

    static final class HasPort extends PortCondition {
        HasPort() {
            super("corrosion.http.port");
        }
    }

    @Bean
    @ConditionalOnBean(SchemaReloader.class)
    ApiExtension corrosionSchemaEndpoint(SchemaReloader reloader) {
        return new SchemaEndpoint(reloader::reloadAll, reloader::reload);
    }

    @Bean(destroyMethod = "close")
    @ConditionalOnMissingBean
    HttpApi corrosionHttpApi(
            Corrosion corrosion,
            ObjectProvider<CorrosionDatabases> provider,
            ObjectProvider<SchemaReloader> reloaders,
            CorrosionHttpProperties properties,
            ObjectProvider<ApiExtension> extensions,
            ObjectProvider<ApiMount> mounts) {
        HttpApiOptions options = properties.apiOptions();
        CorrosionDatabases databases = Databases.of(corrosion, provider);
        Map<String, HttpApi> named = new HashMap<>();
        databases.named().forEach((name, database) -> {
            List<ApiExtension> reload = reloaders.stream()
                    .<ApiExtension>map(
                            reloader -> new SchemaEndpoint(() -> reloader.reload(name), () -> reloader.reload(name)))
                    .toList();
            named.put(name, new HttpApi(database, options, reload));
        });
        return new HttpApi(
                databases.global(),
                options,
                extensions.orderedStream().toList(),
                mounts.orderedStream().toList(),
                named);
    }

    @Bean
    @ConditionalOnMissingBean
    @Conditional(HasPort.class)
    HttpServerLifecycle corrosionHttpServer(
            HttpApi api,
            CorrosionHttpProperties properties,
            ObjectProvider<SslBundles> bundles,
            Environment environment) {
        String bundle = properties.ssl().bundle();
        if (bundle == null) {
            return new HttpServerLifecycle(api, properties.serverOptions(null));
        }
        BundlePasswords.requireResolved(Binder.get(environment), bundle);
        boolean need = properties.ssl().clientAuth() == CorrosionHttpProperties.ClientAuth.NEED;
        ServerBundle tls = new ServerBundle("corrosion.http.ssl", bundle, need);
        return new HttpServerLifecycle(
                api,
                properties.serverOptions(
                        tls.follow(bundles.getIfAvailable(), loaded -> ServerTls.context(loaded, need))));
    }

    /** Fails the start if {@code corrosion.http.base-path} is set and the application has no WebFlux server to serve it. */
    @Bean
    @ConditionalOnSetting("corrosion.http.base-path")
    SmartInitializingSingleton corrosionHttpMountCheck(ListableBeanFactory beans) {
        return () -> {
            if (!beans.containsBean("corrosionHttpMount")) {
                throw new CorrosionException(
                        "corrosion.http.base-path needs a WebFlux application, and this is not one:"
                                + " remove it, and set corrosion.http.port to serve the API on its own port");
            }
        };
    }
}
