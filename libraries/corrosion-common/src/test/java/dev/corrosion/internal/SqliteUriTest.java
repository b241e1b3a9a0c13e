package dev.corrosion.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SqliteUriTest {

    @ParameterizedTest
    @CsvSource({
        "file://nas/backups/b%20c.db, file:////nas/backups/b%20c.db",
        "file:////wsl$/Debian/b.db, file:////wsl$/Debian/b.db",
        "file:///C:/data/b.db, file:///C:/data/b.db",
        "file:///data/%23%3F%25.db, file:///data/%23%3F%25.db"
    })
    void hasNoAuthorityAndKeepsEscapes(URI ofJava, String expected) {
        assertThat(SqliteUri.of(ofJava)).isEqualTo(expected);
    }
}
