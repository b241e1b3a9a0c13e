package dev.corrosion.postgres.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.http.autoconfigure.CorrosionHttpProperties;
import dev.corrosion.internal.access.AccessToken;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.mock.env.MockEnvironment;

class TokenPropertiesTests {

    private final MockEnvironment environment = new MockEnvironment()
            .withProperty("corrosion.http.tokens[0].name", "defaults")
            .withProperty("corrosion.http.tokens[0].token", "k3J9-0123456789-xQ7")
            .withProperty("corrosion.http.tokens[1].name", "writer")
            .withProperty("corrosion.http.tokens[1].token", "p8Zw-9876543210-mR2")
            .withProperty("corrosion.http.tokens[1].scopes", "write")
            .withProperty("corrosion.http.tokens[1].tables", "Todo,notes");

    @Test
    void grantsWhatTheHttpApiGrants() {
        List<AccessToken> expected = Binder.get(environment)
                .bindOrCreate("corrosion.http", CorrosionHttpProperties.class)
                .accessTokens();

        assertThat(TokenProperties.bind(environment)).hasSize(2).isEqualTo(expected);
        assertThat(TokenProperties.bind(new MockEnvironment())).isEmpty();
    }

    @Test
    void refusesUnusableTokens() {
        environment.setProperty("corrosion.http.tokens[1].scopes", "");
        assertThatThrownBy(() -> TokenProperties.bind(environment))
                .hasMessageStartingWith("invalid corrosion.http.* properties: token writer has no scopes");

        environment.setProperty("corrosion.http.tokens[1].token", "${MISSING_TOKEN}");
        assertThatThrownBy(() -> TokenProperties.bind(environment))
                .hasMessageContaining("corrosion.http.tokens[1].token");
    }
}
