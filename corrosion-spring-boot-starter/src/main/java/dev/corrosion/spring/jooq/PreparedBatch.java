package dev.corrosion.spring.jooq;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import org.jooq.Configuration;
import org.jooq.DSLContext;
import org.jooq.ExecuteContext;
import org.jooq.ExecuteListener;
import org.jooq.TransactionListener;
import org.jooq.exception.DataAccessException;
import org.jooq.impl.DefaultTransactionProvider;
import org.jooq.tools.jdbc.DefaultPreparedStatement;

/**
 * Runs a batch of several queries with parameters, where jOOQ would write their values into the SQL. A literal gets the
 * stored form only beside a column of times, and not in a TEXT column.
 */
final class PreparedBatch extends DefaultPreparedStatement {

    private final ExecuteContext context;

    PreparedBatch(ExecuteContext context) {
        super(context.statement());
        this.context = context;
    }

    @Override
    public int[] executeBatch() throws SQLException {
        Connection connection = context.connection();
        // The application's listeners see the batch, and must not see each of its queries again.
        Configuration own = context.configuration()
                .derive(connection)
                .set(ExecuteListener.onBindStart(UnchangedValues::replaceParameters))
                .set(new TransactionListener[0]);
        DSLContext jooq = own.set(new DefaultTransactionProvider(own.connectionProvider()))
                .dsl();
        try {
            // Like the node's own batch, it is one transaction.
            return connection.getAutoCommit() ? jooq.transactionResult(inner -> run(inner.dsl())) : run(jooq);
        } catch (DataAccessException e) {
            if (e.getCause() instanceof SQLException cause) {
                throw cause; // Spring translates only these
            }
            throw e;
        }
    }

    private int[] run(DSLContext jooq) {
        // To execute the query itself would attach it to this connection, though other threads may use it.
        return Arrays.stream(context.batchQueries())
                .mapToInt(query -> jooq.execute("{0}", query))
                .toArray();
    }
}
