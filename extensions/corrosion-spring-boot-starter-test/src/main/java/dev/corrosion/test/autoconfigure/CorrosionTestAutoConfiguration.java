package dev.corrosion.test.autoconfigure;

import dev.corrosion.CorrosionOptions;
import dev.corrosion.Internal;
import dev.corrosion.spring.autoconfigure.CorrosionAgentClientAutoConfiguration;
import dev.corrosion.spring.autoconfigure.CorrosionAutoConfiguration;
import dev.corrosion.spring.autoconfigure.CorrosionConnectionDetails;
import dev.corrosion.test.TestCluster;
import java.util.List;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.core.env.Environment;

/**
 * Auto-configuration that adds the application's node to a test cluster. Imported by {@link AutoConfigureCorrosion}
 * only.
 */
@AutoConfiguration(before = {CorrosionAgentClientAutoConfiguration.class, CorrosionAutoConfiguration.class})
@ConditionalOnBooleanProperty(name = "corrosion.enabled", matchIfMissing = true)
@Internal
public final class CorrosionTestAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    TestCluster corrosionTestCluster(Environment environment) {
        int nodes = environment.getProperty("corrosion.test.nodes", Integer.class, 1);
        return TestCluster.aroundApplication(nodes).start();
    }

    /** Stops the peers while the context is stopped or paused. */
    @Bean
    PeersLifecycle corrosionTestPeersLifecycle(TestCluster cluster) {
        return new PeersLifecycle(cluster);
    }

    /** Overrides connection details that would provide seed nodes from a platform. */
    @Bean
    @Primary
    CorrosionConnectionDetails corrosionTestConnectionDetails() {
        return List::of;
    }

    @Bean
    @Primary
    TestOpener corrosionTestOpener(TestCluster cluster, Environment environment) {
        return new TestOpener(cluster, environment.getProperty("corrosion.database.name", ""));
    }

    /** Adapts the options after all customizers, including options defined as a bean by the application. */
    @Bean
    static BeanPostProcessor corrosionTestOptions(ObjectProvider<TestOpener> opener) {
        return new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                return bean instanceof CorrosionOptions options
                        ? opener.getObject().applicationOptions(options)
                        : bean;
            }
        };
    }
}
