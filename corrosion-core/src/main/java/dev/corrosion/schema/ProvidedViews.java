package dev.corrosion.schema;

import dev.corrosion.sql.PlainSql;
import java.sql.Connection;
import java.sql.SQLException;

/** Views that exist before a schema is applied, so that declared views and triggers may use them. */
public final class ProvidedViews {

    /** View of the members of the cluster. */
    public static final String MEMBERS = "corrosion_members";

    /** Its columns in order. */
    public static final String MEMBER_COLUMNS =
            "id, name, region, host, port, state, incarnation, started_at, since, software, writable";

    private ProvidedViews() {}

    /** Creates views with these names and columns in an empty database, for reading a declaration. */
    static void declare(Connection scratch) throws SQLException {
        String nothing = MEMBER_COLUMNS.replaceAll("\\w+", "NULL");
        PlainSql.execute(scratch, "CREATE VIEW " + MEMBERS + " (" + MEMBER_COLUMNS + ") AS SELECT " + nothing);
    }
}
