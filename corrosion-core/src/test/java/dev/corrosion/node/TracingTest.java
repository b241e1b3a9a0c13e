package dev.corrosion.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.WriteException;
import dev.corrosion.internal.ModuleSql;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.scheduler.Schedulers;

/** Tracers pass their context on with a hook of Reactor. {@code .ci/run deployment} tests with a real agent. */
class TracingTest {

    private static final String HOOK = TracingTest.class.getName();
    private static final Statement INSERT = Statement.of("INSERT INTO notes VALUES ('a')");

    private final Corrosion node;

    /** The threads that have run a task of the test's thread. */
    private final List<String> runners = new CopyOnWriteArrayList<>();

    private final List<RuntimeException> swallowed = new CopyOnWriteArrayList<>();

    TracingTest(@TempDir Path directory) {
        node = Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve("corrosion.db"))
                .port(0)
                .schema("CREATE TABLE notes (id TEXT PRIMARY KEY)")
                .build());
        Thread caller = Thread.currentThread();
        Schedulers.onScheduleHook(HOOK, task -> Thread.currentThread().equals(caller) ? () -> run(task) : task);
    }

    private void run(Runnable task) {
        runners.add(Thread.currentThread().getName());
        try {
            task.run();
        } catch (RuntimeException e) {
            swallowed.add(e);
        }
    }

    @AfterEach
    void close() {
        Schedulers.resetOnScheduleHook(HOOK);
        node.close();
    }

    @Test
    void writeOfTheApplicationRunsInTheContextOfItsCaller() {
        node.write(INSERT);

        assertThat(runners)
                .filteredOn(name -> name.startsWith("corrosion-writer"))
                .hasSize(1);
    }

    @Test
    void writeOfAModuleDoesNot() {
        assertThat(ModuleSql.write(node, INSERT).version()).isPositive();

        assertThat(runners).noneMatch(name -> name.startsWith("corrosion-writer"));
    }

    @Test
    void hookThatFailsDoesNotFailAWrite() {
        Runnable failure = () -> {
            throw new IllegalStateException("no user");
        };
        List<UnaryOperator<Runnable>> hooks = List.of(
                task -> {
                    failure.run();
                    return task;
                },
                task -> failure,
                task -> () -> {
                    task.run();
                    failure.run();
                });
        Thread caller = Thread.currentThread();

        for (UnaryOperator<Runnable> hook : hooks) {
            Schedulers.onScheduleHook(HOOK, task -> Thread.currentThread().equals(caller) ? hook.apply(task) : task);
            node.write(Statement.of("INSERT INTO notes SELECT count(*) FROM notes"));
        }

        assertThat(node.query(Statement.of("SELECT * FROM notes"))).hasSize(hooks.size());
    }

    @Test
    void hookThatCatchesFailuresCannotCommitHalfATransaction() {
        assertThatThrownBy(() -> node.write(INSERT, INSERT))
                .isInstanceOf(WriteException.class)
                .hasMessageContaining("UNIQUE");

        assertThat(swallowed).isEmpty();
        assertThat(node.query(Statement.of("SELECT * FROM notes"))).isEmpty();
    }
}
