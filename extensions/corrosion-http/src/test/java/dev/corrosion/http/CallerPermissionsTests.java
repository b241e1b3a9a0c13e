package dev.corrosion.http;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.internal.access.AccessToken;
import dev.corrosion.internal.access.Scope;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CallerPermissionsTests {

    @Test
    void tableNamesAreComparedLikeInSqlite() {
        AccessToken token =
                new AccessToken("limited", "k3J9-0123456789-xQ7", Set.of(Scope.READ), Set.of("\u00c4pfel", "Todo"));
        CallerPermissions caller = new CallerPermissions(token.caller());

        assertThatCode(() -> caller.requireRead("TODO")).doesNotThrowAnyException();
        assertThatCode(() -> caller.requireRead("\u00c4PFEL")).doesNotThrowAnyException();
        assertThatThrownBy(() -> caller.requireRead("\u00e4pfel"))
                .as("different table")
                .isInstanceOf(ApiException.class);
    }

    @Test
    void applicationMayRegisterButNotWriteWhatOperatorsDecide() {
        AccessToken token = new AccessToken("shop", "k3J9-0123456789-xQ7", Set.of(Scope.APPLICATION), Set.of());
        CallerPermissions caller = new CallerPermissions(token.caller());

        caller.requireRead("*");
        caller.requireWrite("services");
        caller.requireWrite("checks");
        for (String table : Set.of("*", "Config", "traffic_rules")) {
            assertThatThrownBy(() -> caller.requireWrite(table)).hasMessageContaining("lacks the scope write");
        }
    }
}
