package dev.corrosion.store.sqlite;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.sqlite.SQLiteJDBCLoader;

/** Log and health with an old SQLite are tested by .ci/applications. */
class SqliteVersionTest {

    @ParameterizedTest
    @ValueSource(strings = {"3.9.2", "3.50.3", "3.51.2", "3.52.0"})
    void warnsWithTheLinesToAdd(String version) {
        String tested = SQLiteJDBCLoader.getVersion();
        assertThat(SqliteVersion.warnings(version, false))
                .singleElement()
                .asString()
                .contains(
                        "SQLite " + version,
                        "<sqlite-jdbc.version>" + tested + "</sqlite-jdbc.version>",
                        "implementation(\"org.xerial:sqlite-jdbc:" + tested + "\")");
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.51.3", "3.51.10", "3.53.0", "3.100.0", "4.0.0"})
    void acceptsSafeVersions(String version) {
        assertThat(SqliteVersion.warnings(version, false)).isEmpty();
    }

    @Test
    void namesTheSettingThatHidesTheLibraryOfTheDriver() {
        assertThat(SqliteVersion.warnings("3.50.3", true))
                .singleElement()
                .asString()
                .contains("remove -Dorg.sqlite.lib.path");
    }
}
