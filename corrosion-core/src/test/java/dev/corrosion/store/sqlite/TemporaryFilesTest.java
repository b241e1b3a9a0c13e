package dev.corrosion.store.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.CorrosionException;
import dev.corrosion.build.Capability;
import dev.corrosion.build.Needs;
import dev.corrosion.store.TestDatabase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

class TemporaryFilesTest {

    private final Path directory;

    TemporaryFilesTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    @Needs(Capability.UNIX_FILES)
    void usesTheDatabaseDirectoryIfNoDefaultIsWritable() throws SQLException, IOException {
        Path beside = Files.createDirectory(directory.resolve("o'hara"));
        Path other = Files.createDirectory(directory.resolve("other"));
        List<String> none = List.of(directory.resolve("missing").toString());
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite::memory:")) {
            try {
                TemporaryFiles.prepare(connection, beside, List.of(other.toString()));
                assertThat(TemporaryFiles.current(connection))
                        .as("SQLite finds it by itself")
                        .isNull();

                TemporaryFiles.prepare(connection, beside, none);
                assertThat(TemporaryFiles.current(connection)).isEqualTo(beside.toString());
                TemporaryFiles.prepare(connection, other, none);
                assertThat(TemporaryFiles.current(connection))
                        .as("it is that of the process")
                        .isEqualTo(beside.toString());

                Files.delete(beside);
                TemporaryFiles.prepare(connection, other, none);
                assertThat(TemporaryFiles.current(connection)).isEqualTo(other.toString());
                Files.delete(other);
                TemporaryFiles.prepare(connection, directory, List.of(directory.toString()));
                assertThat(TemporaryFiles.current(connection)).isNull();
            } finally {
                TemporaryFiles.set(connection, "");
            }
        }
    }

    @ParameterizedTest
    @EnumSource(
            value = SQLiteErrorCode.class,
            mode = Mode.MATCH_ANY,
            names = {
                "SQLITE_IOERR_(GETTEMPPATH|NOMEM|SHMMAP|SHMSIZE|MMAP|.*LOCK|BLOCKED|ACCESS|DELETE|DELETE_NOENT|CONVPATH)",
                "SQLITE_CANTOPEN.*",
                "SQLITE_NOMEM",
                "SQLITE_FULL",
                "SQLITE_BUSY.*",
                "SQLITE_READONLY.*",
                "SQLITE_PROTOCOL",
                "SQLITE_INTERRUPT",
                "SQLITE_MISUSE"
            })
    void unrelatedErrorsFailOnlyTheStatement(SQLiteErrorCode code) {
        try (TestDatabase test = new TestDatabase(directory.resolve("data.db"))) {
            assertThatThrownBy(() -> test.database
                            .write(c -> {
                                throw new SQLiteException("[" + code + "] (it failed)", code);
                            })
                            .join())
                    .hasCauseInstanceOf(CorrosionException.class)
                    .hasMessageContaining("it failed");
            assertThat(test.database.write(test.insert(1)).join()).isEqualTo(1);
            assertThat(test.database.writerFailure()).isEmpty();
        }
    }

    @Test
    void errorsNameTheSettingToChange() {
        assertThat(SqlErrors.explain(new SQLiteException("it failed", SQLiteErrorCode.SQLITE_IOERR_GETTEMPPATH)))
                .contains("SQLITE_TMPDIR");
        assertThat(SqlErrors.explain(new SQLiteException("it failed", SQLiteErrorCode.SQLITE_IOERR_WRITE)))
                .contains("The disk or its file system failed");
    }
}
