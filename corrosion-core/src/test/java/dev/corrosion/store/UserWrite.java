package dev.corrosion.store;

import dev.corrosion.Statement;
import dev.corrosion.store.sqlite.PreparedStatements;
import dev.corrosion.store.sqlite.Statements;
import java.sql.Connection;
import java.sql.SQLException;

/** Runs one statement of a user as the writer does, on a connection without a cache of statements. */
public final class UserWrite {

    private UserWrite() {}

    /** Returns the number of changed rows. */
    public static long execute(Connection connection, Statement statement) throws SQLException {
        try (PreparedStatements statements = new PreparedStatements(connection)) {
            return Statements.execute(statements, statement, Statements.MAX_RETURNED_ROWS, false)
                    .rows();
        }
    }
}
