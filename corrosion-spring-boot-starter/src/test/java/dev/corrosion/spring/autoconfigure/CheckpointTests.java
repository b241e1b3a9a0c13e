package dev.corrosion.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.node.NodeProvider;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.SpringProperties;

class CheckpointTests {

    @ImportAutoConfiguration(CorrosionAutoConfiguration.class)
    static class App {}

    @Test
    void nodeIsClosedAtACheckpointOnRefreshAndOpenAfterIt(@TempDir Path directory) {
        List<Boolean> openAtCheckpoint = new ArrayList<>();
        // Spring reads the property when this class is loaded, so it takes no checkpoint.
        DefaultLifecycleProcessor checkpoint = new DefaultLifecycleProcessor() {
            @Override
            public void onRefresh() {
                openAtCheckpoint.add(NodeProvider.isOpen(directory.resolve("corrosion.db")));
                super.onRefresh();
            }
        };
        SpringProperties.setProperty(DefaultLifecycleProcessor.CHECKPOINT_PROPERTY_NAME, "onRefresh");
        try (ConfigurableApplicationContext context = new SpringApplicationBuilder(App.class)
                .web(WebApplicationType.NONE)
                .initializers(starting -> {
                    checkpoint.setBeanFactory(starting.getBeanFactory());
                    starting.getBeanFactory().registerSingleton("lifecycleProcessor", checkpoint);
                })
                .properties("corrosion.node.data-directory=" + directory, "corrosion.cluster.port=0")
                .run()) {
            assertThat(openAtCheckpoint).containsExactly(false);
            assertThat(context.getBean(Corrosion.class).query(Statement.of("SELECT 1")))
                    .hasSize(1);
        } finally {
            SpringProperties.setProperty(DefaultLifecycleProcessor.CHECKPOINT_PROPERTY_NAME, null);
        }
    }
}
