package dev.corrosion.query;

import dev.corrosion.Statement;
import dev.corrosion.query.OracleQueries.OracleQuery;
import java.util.List;
import java.util.Map;

/** Random schema with queries and writes for it. */
public interface OracleWorkload {

    List<String> ddl();

    /** Returns the columns of the primary key by table, separated by commas. */
    Map<String, String> keys();

    /** Returns queries that have one new text. */
    List<OracleQuery> queries();

    /** Returns the statements of a new transaction, which may violate a constraint. */
    List<Statement> transaction();

    /** Returns a statement that changes all rows of a table. */
    Statement everywhere();
}
