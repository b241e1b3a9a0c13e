package dev.corrosion.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.spring.Change;
import dev.corrosion.spring.CorrosionSchema;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.autoconfigure.settings.CorrosionProperties;
import dev.corrosion.spring.listener.CorrosionListener;
import dev.corrosion.spring.listener.OncePerCluster;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.predicate.RuntimeHintsPredicates;
import org.springframework.aot.test.generate.TestGenerationContext;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.aot.ApplicationContextAotGenerator;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.test.tools.CompileWithForkedClassLoader;
import org.springframework.core.test.tools.TestCompiler;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Tests ahead-of-time processing and the runtime hints for native images. */
@NullUnmarked
class AotTests {

    @TempDir
    Path directory;

    public record Todo(String id, String title) {}

    public static class Listener {

        final BlockingQueue<Change<Todo>> changes = new LinkedBlockingQueue<>();

        final CompletableFuture<Boolean> hasRun = new CompletableFuture<>();

        @Scheduled(initialDelay = 0)
        @OncePerCluster("job")
        void job() {
            hasRun.complete(true);
        }

        @CorrosionListener("SELECT id, title FROM todos")
        void onChange(Change<Todo> change) {
            changes.add(change);
        }
    }

    public static class Migration implements CommandLineRunner {

        private final List<String> runs = new ArrayList<>();

        public List<String> runs() {
            return runs;
        }

        @Override
        @OncePerCluster("migration")
        public void run(String... arguments) {
            runs.add("migration");
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    @ImportAutoConfiguration({
        CorrosionAutoConfiguration.class,
        CorrosionDataSourceAutoConfiguration.class,
        CorrosionListenerAutoConfiguration.class
    })
    static class Application {

        @Bean
        CorrosionSchema schema() {
            return new CorrosionSchema("todos", "CREATE TABLE todos (id TEXT NOT NULL PRIMARY KEY, title TEXT);");
        }

        @Bean
        Migration migration() {
            return new Migration();
        }

        @Bean
        @OncePerCluster("lambda")
        CommandLineRunner lambda(Migration migration) {
            return arguments -> migration.runs().add("lambda");
        }

        @Bean
        Listener listener() {
            return new Listener();
        }
    }

    private void configure(ConfigurableEnvironment environment) {
        environment
                .getPropertySources()
                .addFirst(new MapPropertySource(
                        "test",
                        Map.of(
                                "corrosion.node.data-directory", directory.toString(),
                                "corrosion.cluster.port", "0",
                                "corrosion.datasource.mode", "secondary",
                                "corrosion.readiness.wait-for", "joined")));
    }

    private TestGenerationContext generate(Path data) {
        TestGenerationContext generation = new TestGenerationContext(Application.class);
        AnnotationConfigApplicationContext source = new AnnotationConfigApplicationContext();
        source.register(Application.class);
        configure(source.getEnvironment());
        new ApplicationContextAotGenerator().processAheadOfTime(source, generation);
        generation.writeGeneratedContent();
        assertThat(data).as("data directory after ahead-of-time processing").isEmptyDirectory();
        return generation;
    }

    @Tag("medium")
    @Test
    @CompileWithForkedClassLoader
    @SuppressWarnings("unchecked") // the generated initializer accepts this context
    void generatedContextOpensItsNodeAndInvokesListeners() {
        TestGenerationContext generation = generate(directory);
        TestCompiler.forSystem().with(generation).compile(compiled -> {
            try (GenericApplicationContext context = new GenericApplicationContext()) {
                configure(context.getEnvironment());
                compiled.getInstance(ApplicationContextInitializer.class).initialize(context);
                context.refresh();

                context.getBean(CorrosionTemplate.class)
                        .execute(Statement.of("INSERT INTO todos VALUES ('1', 'a')"))
                        .block();

                assertThat(context.getBean(Corrosion.class).actorId()).isNotNull();
                assertThat(context.getBean(Listener.class)
                                .changes
                                .poll(2, TimeUnit.MINUTES)
                                .value())
                        .isEqualTo(new Todo("1", "a"));
                context.getBean(Listener.class).hasRun.join();
                assertThat(context.getBean(Corrosion.class)
                                .query(Statement.of("SELECT 1 FROM corrosion_scheduled_runs WHERE run = 1")))
                        .isNotEmpty();
                for (String runner : List.of("migration", "lambda", "migration", "lambda")) {
                    context.getBean(runner, CommandLineRunner.class).run();
                }
                assertThat(context.getBean(Migration.class).runs()).containsExactly("migration", "lambda");
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
    }

    @Test
    void hintsCoverReflection() throws Exception {
        RuntimeHints hints = generate(directory).getRuntimeHints();

        assertThat(RuntimeHintsPredicates.resource().forResource("corrosion/schema/a.sql"))
                .accepts(hints);
        assertThat(RuntimeHintsPredicates.resource().forResource("dev/corrosion/feature/build.properties"))
                .accepts(hints);
        assertThat(RuntimeHintsPredicates.proxies().forInterfaces(Connection.class))
                .accepts(hints);
        assertThat(RuntimeHintsPredicates.reflection()
                        .onMethodInvocation(Listener.class.getDeclaredMethod("onChange", Change.class)))
                .accepts(hints);
        assertThat(RuntimeHintsPredicates.reflection().onType(Todo.class)).accepts(hints);
        assertThat(RuntimeHintsPredicates.reflection().onType(CorrosionProperties.Cluster.class))
                .accepts(hints);
    }
}
