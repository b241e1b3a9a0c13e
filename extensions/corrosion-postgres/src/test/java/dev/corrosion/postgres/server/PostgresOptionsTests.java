package dev.corrosion.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.internal.access.AccessToken;
import dev.corrosion.internal.access.Scope;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PostgresOptionsTests {

    private static final String SECRET = "k3J9-0123456789-xQ7";

    @Test
    void doesNotPrintSecrets() {
        AccessToken token = new AccessToken("writer", SECRET, Set.of(Scope.WRITE), Set.of());

        PostgresOptions options =
                new PostgresOptions("127.0.0.1", 0, null, false, PostgresLimits.DEFAULT, List.of(token));

        assertThat(options.toString()).contains("writer").doesNotContain(SECRET);
    }
}
