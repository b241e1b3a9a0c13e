package dev.corrosion.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.internal.TransactionTimeoutException;
import dev.corrosion.sql.SqliteMessages;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import org.junit.jupiter.api.Test;

class SqlFailuresTests {

    private static String state(SQLException e) {
        return SqlFailures.of(e).sqlState();
    }

    @Test
    void tellsWhyATransactionWasRolledBack() {
        assertThat(state(new TransactionTimeoutException("any text", true))).isEqualTo("25P03");
        assertThat(state(new TransactionTimeoutException("any text", false))).isEqualTo("25P04");
        assertThat(state(new SQLTransactionRollbackException("any text", "40000")))
                .isEqualTo("40000");
    }

    @Test
    void tellsANullKeyFromOtherErrorsOfTriggers() {
        String driver = "[SQLITE_CONSTRAINT_TRIGGER] A RAISE function within a trigger fired (";

        assertThat(state(new SQLException(driver + SqliteMessages.nullKey("id", "t") + ")", "23000")))
                .isEqualTo("23502");
        assertThat(state(new SQLException(driver + "not today)", "23000"))).isEqualTo("23000");
    }
}
