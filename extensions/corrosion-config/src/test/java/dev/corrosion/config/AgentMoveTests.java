package dev.corrosion.config;

import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;

/** Tests an application that continues with another agent. */
@Tag("long")
class AgentMoveTests {

    private static final String SCHEMA = ConfigTable.SCHEMA.sql() + "CREATE TABLE orders (id INTEGER PRIMARY KEY);";

    @Test
    void appliesChangesWhileTheAgentLacksTheWritesOfTheApplication(@TempDir Path one, @TempDir Path two) {
        try (Fleet next = new Fleet(two, SCHEMA)) {
            ConfigurableApplicationContext app;
            try (Fleet first = new Fleet(one, SCHEMA)) {
                String agents = first.agent() + "," + next.agent().replace("--corrosion.agent=", "");
                app = next.run(Fleet.App.class, agents, "--corrosion.agent-timeout=1h");
                app.getBean(Corrosion.class).write(Statement.of("INSERT INTO orders VALUES (1)"));
            }

            next.set("greeting=hello");

            await().until(() -> "hello".equals(app.getEnvironment().getProperty("greeting")));
        }
    }
}
