package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.build.Project;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.World;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The forms of a time at which a row expires, in columns of every affinity, and the filter of the manual for them. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class ExpiryValuesTest {

    private static final List<String> TYPES = List.of("TEXT", "INTEGER", "REAL", "NUMERIC", "BLOB");

    private static final List<String> NEVER = List.of("NULL", "0", "'0'", "0.0", "'0.0'", "''");

    private static final List<String> INVALID = List.of(
            "3600",
            "'3600'",
            "-1",
            "'-1500000000'",
            "'soon'",
            "'now'",
            "'1500000000 s'",
            "'2001-13-45'",
            "'12:00'",
            "1e18",
            "CAST('1500000000' AS BLOB)",
            "CAST('2001-01-01' AS BLOB)");

    private static List<String> forms(Instant time) {
        List<String> forms =
                new ArrayList<>(List.of("'" + time + "'", "date('" + time + "')", "datetime('" + time + "')"));
        for (long number : List.of(time.getEpochSecond(), time.toEpochMilli())) {
            forms.addAll(List.of(
                    "" + number, number + ".5", "'" + number + "'", "'" + number + ".5'", "'" + number + "e0'"));
        }
        return forms;
    }

    private static String rows(String kind, List<String> values) {
        return values.stream()
                .map(value -> "('" + kind + " " + value.replace("'", "''") + "', " + value + ")")
                .collect(Collectors.joining(", "));
    }

    private static String filterOfTheManual() throws IOException {
        Matcher filter = Pattern.compile("```sql\\RSELECT \\* FROM sessions (WHERE [^;]*);")
                .matcher(Files.readString(Project.ROOT.resolve("docs/reference/tables.md")));
        assertThat(filter.find()).isTrue();
        return filter.group(1);
    }

    private static List<String> keys(ScriptedCluster cluster, String query) {
        return cluster.a.process().node().query(query).stream()
                .map(row -> String.valueOf(row.get(0)))
                .toList();
    }

    @Test
    void theFilterOfTheManualHidesExactlyWhatExpires(@TempDir Path directory) throws IOException {
        try (ScriptedCluster cluster = new ScriptedCluster(directory)) {
            World world = cluster.world;
            cluster.start(
                    TYPES.stream()
                            .map(type -> "CREATE TABLE t_" + type + " (k TEXT PRIMARY KEY, valid_until " + type
                                    + " /* @corrosion expires-at valid_until */);")
                            .collect(Collectors.joining()),
                    cluster.a,
                    cluster.b,
                    cluster.c);
            Instant now = world.time.clock(Duration.ZERO).instant();
            String filter = filterOfTheManual().replace("unixepoch()", Long.toString(now.getEpochSecond()));
            List<String> future = forms(now.plus(Duration.ofDays(2)));
            String all = String.join(
                    ", ",
                    rows("past", forms(now.minusSeconds(60))),
                    rows("future", future),
                    rows("never", NEVER),
                    rows("invalid", INVALID));
            for (String type : TYPES) {
                world.write(cluster.a, "INSERT INTO t_" + type + " VALUES " + all);
                assertThat(keys(cluster, "SELECT k FROM t_" + type + " " + filter))
                        .as(type)
                        .hasSize(future.size() + NEVER.size() + INVALID.size())
                        .noneMatch(key -> key.startsWith("past"));
            }

            world.run(Duration.ofSeconds(90));

            for (String type : TYPES) {
                assertThat(keys(cluster, "SELECT k FROM t_" + type))
                        .as(type)
                        .hasSize(future.size() + NEVER.size() + INVALID.size())
                        .noneMatch(key -> key.startsWith("past"));
                world.write(cluster.a, "DELETE FROM t_" + type + " WHERE k LIKE 'invalid%'");
            }
            world.run(Duration.ofSeconds(90));
            assertThat(cluster.a.process().node().status().warnings()).isEmpty();
        }
    }
}
