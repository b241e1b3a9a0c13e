package dev.corrosion.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.http.AccessToken;
import dev.corrosion.internal.access.Scope;
import dev.corrosion.internal.access.Token;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PostgresOptionsTests {

    private static final String SECRET = "k3J9-0123456789-xQ7";

    @Test
    @SuppressWarnings("deprecation")
    void takesAndReturnsTokensOfTheHttpApi() {
        AccessToken token = new AccessToken("writer", SECRET, Set.of(AccessToken.Scope.WRITE), Set.of("Todo"));

        PostgresOptions options =
                new PostgresOptions("127.0.0.1", 0, null, false, List.of(token), PostgresLimits.DEFAULT);

        assertThat(options.users()).containsExactly(new Token("writer", SECRET, Set.of(Scope.WRITE), Set.of("todo")));
        assertThat(options.tokens()).containsExactly(token);
        assertThat(options.toString()).doesNotContain(SECRET);
    }
}
