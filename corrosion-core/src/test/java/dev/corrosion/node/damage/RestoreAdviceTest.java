package dev.corrosion.node.damage;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class RestoreAdviceTest {

    @Test
    void commandsSelectANamedDatabase() {
        Path file = Path.of("data/databases/shop/corrosion.db");

        assertThat(DamageWatch.reason(file, "a page")).contains("--directory NEW_DIRECTORY --database shop'");
        assertThat(Repair.adviceAlone(file)).contains("shop --database shop'", "'corrosion import --database shop'");
    }

    @Test
    void globalDatabaseNeedsNoOption() {
        Path file = Path.of("data/corrosion.db");

        assertThat(DamageWatch.reason(file, "a page") + Repair.adviceAlone(file))
                .doesNotContain("--database");
    }
}
