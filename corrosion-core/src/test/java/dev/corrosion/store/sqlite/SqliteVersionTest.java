package dev.corrosion.store.sqlite;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.internal.OpeningException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.sqlite.SQLiteJDBCLoader;

/** A start with an old SQLite is tested by .ci/applications. */
class SqliteVersionTest {

    @ParameterizedTest
    @ValueSource(strings = {"3.9.2", "3.50.3", "3.51.2", "3.52.0"})
    void refusesWithTheLinesToAdd(String version) {
        String tested = SQLiteJDBCLoader.getVersion();
        assertThatThrownBy(() -> SqliteVersion.requireSafe(version, false))
                .isInstanceOf(OpeningException.class)
                .hasMessageContainingAll(
                        "SQLite " + version,
                        "<sqlite-jdbc.version>" + tested + "</sqlite-jdbc.version>",
                        "implementation(\"org.xerial:sqlite-jdbc:" + tested + "\")");
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.51.3", "3.51.10", "3.53.0", "3.100.0", "4.0.0"})
    void acceptsSafeVersions(String version) {
        assertThatNoException().isThrownBy(() -> SqliteVersion.requireSafe(version, false));
    }

    @Test
    void namesTheSettingThatHidesTheLibraryOfTheDriver() {
        assertThatThrownBy(() -> SqliteVersion.requireSafe("3.50.3", true))
                .hasMessageContaining("remove -Dorg.sqlite.lib.path");
    }
}
