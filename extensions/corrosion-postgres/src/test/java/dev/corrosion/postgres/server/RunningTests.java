package dev.corrosion.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RunningTests {

    @Test
    void repeatsCancellationThatArrivedBeforeTheStatementBegan() throws Exception {
        List<String> calls = new ArrayList<>();
        Statement statement = (Statement) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Statement.class},
                (proxy, method, arguments) -> calls.add(method.getName()));
        Running running = new Running();

        running.call(Duration.ofHours(1), () -> {
            running.cancel("the client cancelled the statement");
            running.use(statement);
            running.cancelIfLate();
            return null;
        });
        running.cancelIfLate();

        assertThat(calls).containsExactly("cancel");
    }
}
