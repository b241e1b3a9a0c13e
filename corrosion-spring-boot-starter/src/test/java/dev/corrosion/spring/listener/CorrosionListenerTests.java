package dev.corrosion.spring.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Statement;
import dev.corrosion.spring.Change;
import dev.corrosion.spring.CorrosionSchema;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.autoconfigure.CorrosionAutoConfiguration;
import dev.corrosion.spring.autoconfigure.CorrosionListenerAutoConfiguration;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.support.SimpleThreadScope;

/** Tests listeners of an application with a real node. */
@NullUnmarked
class CorrosionListenerTests {

    @TempDir
    Path directory;

    private ApplicationContextRunner runner;

    record Todo(String id, String title, int rank) {}

    static class Listeners {

        final BlockingQueue<Change<Todo>> changes = new LinkedBlockingQueue<>();
        final BlockingQueue<List<String>> results = new LinkedBlockingQueue<>();
        final AtomicInteger concurrentCalls = new AtomicInteger();
        final AtomicInteger maxConcurrentCalls = new AtomicInteger();

        @CorrosionListener("SELECT id, title, rank FROM todos")
        void onChange(Change<Todo> change) {
            maxConcurrentCalls.accumulateAndGet(concurrentCalls.incrementAndGet(), Math::max);
            changes.add(change);
            concurrentCalls.decrementAndGet();
        }

        @CorrosionListener(
                value = "SELECT title FROM todos WHERE rank + 0 < ? AND title NOT IN (?) ORDER BY ${app.order}",
                parameters = {"#{5 + 5}", "#{{'${app.hidden}', 'other'}}"})
        void onResult(List<String> titles) {
            results.add(titles);
        }
    }

    @BeforeEach
    void createRunner() {
        runner = new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        PropertyPlaceholderAutoConfiguration.class,
                        CorrosionAutoConfiguration.class,
                        CorrosionListenerAutoConfiguration.class))
                .withBean(CorrosionSchema.class, () -> new CorrosionSchema("todos", """
                        CREATE TABLE todos (id TEXT NOT NULL PRIMARY KEY, title TEXT, rank INTEGER NOT NULL DEFAULT 0);"""))
                .withPropertyValues(
                        "app.order=title DESC",
                        "app.hidden=secret",
                        "corrosion.node.data-directory=" + directory,
                        "corrosion.cluster.port=0");
    }

    private static Statement insert(String id, String title, int rank) {
        return Statement.of("INSERT INTO todos VALUES (?, ?, ?)", id, title, rank);
    }

    @Test
    void receivesCurrentRowsAndChanges() {
        runner.withBean(Listeners.class).run(context -> {
            Listeners listeners = context.getBean(Listeners.class);
            CorrosionTemplate template = context.getBean(CorrosionTemplate.class);
            assertThat(listeners.results.poll(2, TimeUnit.MINUTES)).isEmpty();

            template.execute(insert("1", "a", 1), insert("2", "b", 2), insert("3", "c", 10), insert("4", "secret", 1))
                    .block();

            assertThat(listeners.results.poll(2, TimeUnit.MINUTES)).containsExactly("b", "a");
            await().until(() -> listeners.changes.size() == 4);
            assertThat(listeners.changes)
                    .extracting(change -> change.value().id())
                    .containsExactlyInAnyOrder("1", "2", "3", "4");

            context.stop();
            listeners.changes.clear();
            context.start();

            await().until(() -> listeners.changes.size() == 4);
            template.execute("DELETE FROM todos WHERE id = '1'").block();
            await().until(() -> listeners.changes.size() == 5);
            assertThat(listeners.changes)
                    .last()
                    .isEqualTo(new Change<>(dev.corrosion.SubscriptionEvent.Type.DELETE, new Todo("1", "a", 1), null));
            assertThat(listeners.maxConcurrentCalls).hasValue(1);
        });
    }

    static class BadSql {
        @CorrosionListener("SELECT missing FROM todos")
        void onChange(Change<Todo> change) {}
    }

    static class MissingColumn {
        @CorrosionListener("SELECT id FROM todos")
        void onChange(Change<Todo> change) {}
    }

    static class WrongParameter {
        @CorrosionListener("SELECT id FROM todos")
        void onChange(Todo todo) {}
    }

    static class MissingPlaceholder {
        @CorrosionListener(value = "SELECT id FROM todos WHERE id = ?", parameters = "${not.there}")
        void onChange(List<String> ids) {}
    }

    @Scope(ConfigurableBeanFactory.SCOPE_PROTOTYPE)
    static class Many {
        @CorrosionListener("SELECT id FROM todos")
        void onChange(List<String> ids) {}
    }

    private void assertFailure(Class<?> listener, String reason) {
        runner.withBean(listener).run(context -> assertThat(context)
                .getFailure()
                .hasStackTraceContaining("InvalidListenerException")
                .hasStackTraceContaining(listener.getName() + ".onChange(")
                .hasStackTraceContaining(reason));
    }

    @Test
    void invalidListenerFailsTheStart() {
        assertFailure(BadSql.class, "no such column: missing");
        assertFailure(MissingColumn.class, "No column for title of Todo");
        assertFailure(WrongParameter.class, "Change<T>");
        assertFailure(MissingPlaceholder.class, "not.there");
    }

    @Test
    void rejectsListenersOfPrototypeBeans() {
        runner.withUserConfiguration(Many.class).run(context -> assertThat(context)
                .getFailure()
                .hasStackTraceContaining(Many.class.getName() + ".onChange(")
                .hasStackTraceContaining("not a singleton"));
    }

    @Test
    void canBeDisabled() {
        runner.withBean(BadSql.class)
                .withPropertyValues("corrosion.listener.enabled=false")
                .run(context -> assertThat(context).hasNotFailed());
    }

    static class Titles {
        static final BlockingQueue<List<String>> RESULTS = new LinkedBlockingQueue<>();

        @CorrosionListener("SELECT title FROM todos")
        void onResult(List<String> titles) {
            RESULTS.add(titles);
        }
    }

    @Lazy
    static class LazyTitles extends Titles {}

    @Scope(value = "thread", proxyMode = ScopedProxyMode.TARGET_CLASS)
    static class ScopedTitles extends Titles {}

    @Scope(value = "session", proxyMode = ScopedProxyMode.TARGET_CLASS)
    static class SessionTitles extends Titles {}

    private static void assertCalledOnce() throws InterruptedException {
        assertThat(Titles.RESULTS.poll(2, TimeUnit.MINUTES)).isEmpty();
        assertThat(Titles.RESULTS).isEmpty();
    }

    @Test
    void createsLazyBeansWithListeners() {
        runner.withInitializer(context ->
                        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
                .withBean(Titles.class)
                .run(context -> assertCalledOnce());
        runner.withUserConfiguration(LazyTitles.class).run(context -> assertCalledOnce());
    }

    @Test
    void invokesScopedBeansThroughTheirProxyUnlessTheScopeNeedsACaller() {
        runner.withInitializer(context -> context.getBeanFactory().registerScope("thread", new SimpleThreadScope()))
                .withUserConfiguration(ScopedTitles.class)
                .run(context -> assertCalledOnce());
        runner.withInitializer(context -> context.getBeanFactory().registerScope("session", new SimpleThreadScope()))
                .withUserConfiguration(SessionTitles.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("scope session, which is not active when data changes"));
    }

    @Test
    void invokesListenersOfParentAndChildContextsOnce() {
        try (var parent = new AnnotationConfigApplicationContext(Titles.class)) {
            runner.withParent(parent).run(context -> assertCalledOnce());
        }
        runner.run(parent -> {
            ConfigurableApplicationContext node = parent.getSourceApplicationContext();
            runner.withParent(node).withBean(Titles.class).run(context -> assertCalledOnce());
        });
    }
}
