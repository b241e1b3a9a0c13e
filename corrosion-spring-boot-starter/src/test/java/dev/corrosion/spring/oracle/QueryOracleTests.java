package dev.corrosion.spring.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.TimeZone;
import java.util.function.UnaryOperator;
import org.h2.util.DateTimeUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the same entities, repositories and statements on a node and on another database. {@code -Doracle.only=REGEX}
 * selects cases, and {@code -Doracle.seed} other rows.
 */
class QueryOracleTests {

    /** Both have daylight saving time, and one an offset with minutes. */
    private static final List<String> ZONES = List.of("America/St_Johns", "Pacific/Auckland");

    private final Verdicts verdicts = new Verdicts();

    @Test
    @EnabledIfSystemProperty(named = "oracle.port", matches = "\\d+", disabledReason = "run by .ci/postgres")
    void givesWhatPostgresGives(@TempDir Path directory) {
        String url = "jdbc:postgresql://127.0.0.1:" + Integer.getInteger("oracle.port") + "/postgres?user=oracle";
        long seed = Long.getLong("oracle.seed", 1);
        for (int i = 0; i < Integer.getInteger("oracle.zones", ZONES.size()); i++) {
            compare(
                    directory.resolve("node" + i),
                    ZONES.get(i),
                    2 * seed + i,
                    url,
                    tables -> tables.replace("CREATE TABLE", "CREATE TEMP TABLE"));
        }
        report();
    }

    @Test
    void givesWhatH2GivesInTheQuickCases(@TempDir Path directory) {
        compare(directory, ZONES.get(0), 1, "jdbc:h2:mem:", tables -> tables.replace(
                        "amount NUMERIC", "amount NUMERIC(30,6)")
                .replace("stamp TIMESTAMP(6) WITH TIME ZONE", "stamp TIMESTAMP(6)"));
        report();
    }

    private void compare(Path directory, String zone, long seed, String url, UnaryOperator<String> tables) {
        TimeZone before = TimeZone.getDefault();
        setZone(TimeZone.getTimeZone(zone));
        try {
            Things things = new Things(seed);
            Database.reference(url, tables.apply(things.schema(false)))
                    .run(reference -> Database.node(directory, things).run(node -> new Comparison(
                                    new Database(reference, things),
                                    new Database(node, things),
                                    things,
                                    verdicts,
                                    url.contains(":h2:"))
                            .run()));
        } finally {
            setZone(before);
        }
    }

    private static void setZone(TimeZone zone) {
        TimeZone.setDefault(zone);
        DateTimeUtils.resetCalendar(); // H2 remembers the zone of the test that has used it first
    }

    private void report() {
        System.out.println(verdicts.summary());
        assertThat(String.join("\n", verdicts.differences())).isEmpty();
    }
}
