package dev.corrosion.store.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.sqlite.SqlErrors;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FileCheckTest {

    /** What SQLite reports if the operating system fails a read of an intact file. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "Tree 2 page 7: unable to get the page. error code=8458",
                "Tree 2 page 7: unable to get the page. error code=266",
                "Freelist: failed to get page 7"
            })
    void failedReadIsNoDamage(String line) {
        List<String> findings = List.of("*** in database main ***\n" + line + "\nPage 8: never used");

        assertThatThrownBy(() -> FileCheck.faults(findings))
                .isInstanceOf(SQLException.class)
                .matches(e -> !SqlErrors.isDamaged(e));
    }

    @Test
    void violatedConstraintIsNoDamage() throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite::memory:")) {
            PlainSql.execute(
                    connection,
                    List.of(
                            "CREATE TABLE [missing from index] (n CHECK (n > 0))",
                            "PRAGMA ignore_check_constraints = ON",
                            "INSERT INTO [missing from index] VALUES (0)",
                            "PRAGMA ignore_check_constraints = OFF"));

            assertThat(PlainSql.texts(connection, "PRAGMA integrity_check"))
                    .singleElement()
                    .asString()
                    .contains("CHECK");
            assertThat(FileCheck.find(connection, true)).isEmpty();
        }
    }
}
