package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import dev.corrosion.build.Project;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.World;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs the SQL of docs/guides/recipes.md on nodes that are cut off from each other. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class RecipesTest {

    private final List<String> statements = new ArrayList<>();
    private final ScriptedCluster cluster;
    private final World world;
    private final Machine a;
    private final Machine b;
    private final Machine c;

    RecipesTest(@TempDir Path directory) {
        cluster = new ScriptedCluster(directory);
        world = cluster.world;
        a = cluster.a;
        b = cluster.b;
        c = cluster.c;
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @BeforeEach
    void start() throws IOException {
        Pattern.compile("```sql\\R(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(Project.ROOT.resolve("docs/guides/recipes.md")))
                .results()
                .forEach(block ->
                        statements.addAll(List.of(block.group(1).strip().split(";(?! END)\\s*", -1))));
        String schema =
                statements.stream().filter(sql -> sql.startsWith("CREATE")).collect(Collectors.joining(";\n", "", ";"));
        cluster.start(schema, a, b, c);
        world.cutOff(b);
    }

    private String recipe(String start) {
        List<String> found =
                statements.stream().filter(sql -> sql.startsWith(start)).toList();
        assertThat(found).as(start).hasSize(1);
        return found.get(0);
    }

    private void run(Machine machine, String start, Map<String, ?> parameters) {
        CompletableFuture<WriteResult> result =
                machine.process().node().write(List.of(Statement.of(recipe(start), parameters)));
        world.runUntil(result::isDone, Duration.ofMinutes(1));
        result.join();
        world.run(Duration.ofMillis(20));
    }

    @Test
    void uniqueValueHasOneRowAndOneOwner() {
        run(a, "INSERT INTO emails", Map.of("address", "Sales@example.com", "account", "1"));
        run(b, "INSERT INTO emails", Map.of("address", "sales@example.com", "account", "2"));
        assertThatThrownBy(() -> run(a, "INSERT INTO emails", Map.of("address", "SALES@example.com", "account", "3")))
                .hasMessageContaining("UNIQUE");

        cluster.healAndAgree();

        cluster.assertEverywhere("SELECT * FROM emails", "[sales@example.com, 2]");
    }

    @Test
    void counterLosesNoIncrement() {
        for (int i = 0; i < 100; i++) {
            for (Machine machine : List.of(a, b)) {
                run(machine, "INSERT INTO counters", Map.of("name", "visits"));
            }
        }

        cluster.healAndAgree();

        cluster.assertEverywhere("SELECT * FROM counters", "[visits, 200]");
    }

    @Test
    void outboxHasAMessageForEachOrderOnce() {
        run(a, "INSERT INTO orders", Map.of("id", "1", "item", "tea"));
        run(b, "INSERT INTO orders", Map.of("id", "2", "item", "rice"));
        cluster.healAndAgree();
        cluster.assertEverywhere("SELECT id FROM outbox", "[placed-1]", "[placed-2]");

        run(c, "DELETE FROM outbox", Map.of("id", "placed-1"));
        cluster.healAndAgree();

        cluster.assertEverywhere(recipe("SELECT id, payload"), "[placed-2, {\"order\":\"2\",\"item\":\"rice\"}]");
    }

    @Test
    void flagHasItsLatestSetting() {
        run(a, "REPLACE INTO flags", Map.of("name", "checkout", "enabled", true));
        run(a, "REPLACE INTO flags", Map.of("name", "checkout", "enabled", true));
        run(b, "REPLACE INTO flags", Map.of("name", "checkout", "enabled", false));

        cluster.healAndAgree();

        cluster.assertEverywhere("SELECT * FROM flags", "[checkout, 0]");
    }
}
