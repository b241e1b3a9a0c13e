package dev.corrosion.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import jakarta.validation.constraints.AssertTrue;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.cloud.context.scope.GenericScope;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.env.Environment;
import org.springframework.validation.annotation.Validated;

/** Tests that a change runs no code of the application twice, and that a rejected one leaves nothing behind. */
@Tag("medium")
@NullUnmarked
class RollbackTests {

    private final Fleet fleet;
    private final ConfigurableApplicationContext app;
    private final Beans beans;

    RollbackTests(@TempDir Path directory) {
        fleet = new Fleet(directory, ConfigTable.SCHEMA.sql());
        fleet.set("pool.size=2", "logging.level.com.shop.old=TRACE");
        app = fleet.run(Beans.class);
        beans = app.getBean(Beans.class);
    }

    @AfterEach
    void close() {
        fleet.close();
    }

    @Test
    void propertiesBeanIsNeverCreatedAgainAndGetsNoRejectedValue() {
        fleet.set("pool.size=3");
        await().until(() -> beans.effects.contains("size 3"));
        fleet.set("pool.size=4", "pool.spare=5");
        fleet.awaitRejection("pool.ordered: the value violates the constraint AssertTrue");
        fleet.set("pool.size", "pool.spare");
        await().until(() -> fleet.rejections().isEmpty());
        assertThat(beans.effects).containsExactly("created", "size 2", "size 3", "size 1");
    }

    @Test
    void scopedBeanThatReadsTheEnvironmentItselfRejectsTheChangeAndCallsWaitForTheRollback() throws Exception {
        Text limit = app.getBean(Text.class);
        FutureTask<String> call = new FutureTask<>(limit::text);
        Thread caller = new Thread(call);
        beans.beforeCreation.set(() -> {
            caller.start();
            await().until(() -> caller.getState() != Thread.State.RUNNABLE);
        });
        fleet.set("limit=many", "pool.size=3", "logging.level.com.shop=DEBUG");
        fleet.awaitRejection("limit: ");

        assertThat(call.get()).isEqualTo("1");
        assertThat(app.getBean(GenericScope.class).getErrors()).isEmpty();
        assertThat(beans.effects).endsWith("size 2");
        assertThat(level("com.shop")).isNull();
    }

    @Test
    void beanThatFailsWithTheFormerValuesTooDoesNotBlockChangesForEver() {
        beans.isDown = true;
        fleet.set("pool.size=3");
        await().untilAsserted(() ->
                assertThat(fleet.rejections()).singleElement().asString().endsWith("which is retried"));

        // The row of another application is no reason to try the change again before the bean had time to recover.
        fleet.peer.write(Statement.of("INSERT INTO config (application, key, value) VALUES ('stock', 'a', 'b')"));
        Statement otherRow = Statement.of("SELECT 1 FROM config WHERE application = 'stock'");
        await().until(() -> !app.getBean(Corrosion.class).query(otherRow).isEmpty());

        fleet.set("pool.size=4");
        await().until(() ->
                beans.effects.contains("size 4") && fleet.rejections().isEmpty());
        assertThat(beans.effects).containsExactly("created", "size 2", "size 3", "size 2", "size 4");
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void logCallsOnlyThoseValuesKeptOrAppliedThatAre(CapturedOutput log) {
        BindingTests.Unusual bean = app.getBean(BindingTests.Unusual.class);
        fleet.set("unusual.name=a", "unusual.allow=.*", "unusual.timeout=1s", "unusual.token=a", "limit=many");
        fleet.awaitRejection("limit: ");
        assertThat(app.getBean(ConfigurationPropertiesRebinder.class).getErrors())
                .isEmpty();
        assertThat(bean.getName()).isNull();
        assertThat(bean.getAllow()).hasToString("none");
        assertThat(bean.getTimeout()).isEmpty();
        assertThat(log).contains("keeps its configuration, except for [unusual.token], for which it needs a restart");

        fleet.set("limit");
        await().until(() -> fleet.rejections().isEmpty());
        fleet.set("unusual.name", "unusual.token");
        await().untilAsserted(() -> assertThat(log).containsPattern("Applied .*, except for \\[unusual.token]"));
    }

    @Test
    void valueThatWasWrittenAsABlobIsReadAsText() {
        fleet.peer.write(Statement.of("INSERT INTO config (key, value) VALUES ('note', CAST('grün' AS BLOB))"));
        assertThat(await().until(() -> app.getEnvironment().getProperty("note"), note -> note != null))
                .isEqualTo("grün");
    }

    @Test
    void levelsFollowGroupsAndDeletions() {
        app.getBean(LoggingSystem.class).setLogLevel("com.shop.own", LogLevel.ERROR);
        fleet.set(
                "logging.level.com.shop=DEBUG",
                "logging.level.com.shop.own=INFO",
                "logging.level.web=WARN",
                "logging.group.stock=com.shop.stock",
                "logging.level.stock=TRACE");
        List<String> loggers =
                List.of("com.shop", "com.shop.own", "org.springframework.web", "com.shop.stock", "com.shop.old");
        await().untilAsserted(() -> assertThat(loggers)
                .map(this::level)
                .containsExactly(LogLevel.DEBUG, LogLevel.INFO, LogLevel.WARN, LogLevel.TRACE, LogLevel.TRACE));

        fleet.peer.write(Statement.of("DELETE FROM config"));
        await().untilAsserted(() ->
                assertThat(loggers).map(this::level).containsExactly(null, LogLevel.ERROR, null, null, null));
    }

    private LogLevel level(String logger) {
        LoggerConfiguration configuration = app.getBean(LoggingSystem.class).getLoggerConfiguration(logger);
        return configuration == null ? null : configuration.getConfiguredLevel();
    }

    @Configuration(proxyBeanMethods = false)
    static class Beans {

        final List<String> effects = new CopyOnWriteArrayList<>();
        final AtomicReference<Runnable> beforeCreation = new AtomicReference<>(() -> {});
        volatile boolean isDown;

        @Autowired
        Environment environment;

        @Bean
        BindingTests.Unusual unusual() {
            return new BindingTests.Unusual();
        }

        @Bean
        Pool pool() {
            return new Pool(effects);
        }

        @Bean
        @RefreshScope
        Text limit() {
            beforeCreation.getAndSet(() -> {}).run();
            if (isDown) {
                throw new IllegalStateException("no connection");
            }
            return new Text(String.valueOf(environment.getProperty("limit", Integer.class, 1)));
        }
    }

    /** Acts on something shared, as a bean that resizes and closes an executor does. */
    @Validated
    @ConfigurationProperties("pool")
    static class Pool implements ApplicationListener<ContextClosedEvent> {

        private final List<String> effects;
        private int size = 1;
        private int spare;

        Pool(List<String> effects) {
            this.effects = effects;
            effects.add("created");
        }

        void setSize(int size) {
            this.size = size;
            effects.add("size " + size);
        }

        void setSpare(int spare) {
            this.spare = spare;
        }

        @AssertTrue public boolean isOrdered() {
            return spare <= size;
        }

        @Override
        public void onApplicationEvent(ContextClosedEvent event) {
            effects.add("closed");
        }
    }
}
