package dev.corrosion.node.antientropy;

import dev.corrosion.sql.InsertStatement;
import dev.corrosion.sql.PlainSql;
import java.sql.Connection;
import java.sql.SQLException;

/** Entry in the database from its creation until the first copy is complete, so that a restart does not serve a part of it. */
public final class JoiningMark {

    private JoiningMark() {}

    /** Marks a database that is given seed nodes for the first time. Call it before that is recorded. */
    public static void setIfNew(Connection connection) throws SQLException {
        if (!InsertStatement.isClustered(connection)) {
            PlainSql.update(
                    connection,
                    "INSERT INTO __corrosion_meta (name, value) VALUES ('joining', 1) ON CONFLICT DO NOTHING");
        }
    }

    public static boolean isSet(Connection connection) throws SQLException {
        return PlainSql.number(connection, "SELECT 1 FROM __corrosion_meta WHERE name = 'joining'") == 1;
    }

    /** Removes the mark, and returns whether there was one. */
    public static boolean clear(Connection connection) throws SQLException {
        return PlainSql.update(connection, "DELETE FROM __corrosion_meta WHERE name = 'joining'") > 0;
    }
}
