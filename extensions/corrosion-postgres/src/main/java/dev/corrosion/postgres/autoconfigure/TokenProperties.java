package dev.corrosion.postgres.autoconfigure;

import dev.corrosion.CorrosionException;
import dev.corrosion.Secrets;
import dev.corrosion.internal.access.AccessToken;
import dev.corrosion.internal.access.Scope;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.Environment;

/** Entry of {@code corrosion.http.tokens}, which are the users of the port. The HTTP API documents these properties. */
record TokenProperties(
        String name,
        String token,
        @DefaultValue("read") Set<Scope> scopes,
        @DefaultValue Set<String> tables) {

    private static final String TOKENS = "corrosion.http.tokens";

    static List<AccessToken> bind(Environment environment) {
        List<AccessToken> tokens = new ArrayList<>();
        for (TokenProperties entry : Binder.get(environment)
                .bind(TOKENS, Bindable.listOf(TokenProperties.class))
                .orElseGet(List::of)) {
            try {
                String secret = Secrets.require(entry.token, TOKENS + "[" + tokens.size() + "].token");
                tokens.add(new AccessToken(entry.name, secret, entry.scopes, entry.tables));
            } catch (IllegalArgumentException e) {
                throw new CorrosionException("invalid corrosion.http.* properties: " + e.getMessage(), e);
            }
        }
        return tokens;
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return name;
    }
}
