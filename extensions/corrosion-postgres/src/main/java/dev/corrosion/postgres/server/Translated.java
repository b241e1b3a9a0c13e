package dev.corrosion.postgres.server;

import dev.corrosion.internal.Quietly;
import dev.corrosion.postgres.sql.PgStatement;
import dev.corrosion.postgres.sql.Plan;
import dev.corrosion.postgres.sql.SqlTranslator;
import dev.corrosion.postgres.type.PgType;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.ZoneId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Text of a client with its translation, its JDBC statement and the columns of its result. Not thread-safe. */
final class Translated implements AutoCloseable {

    /** What a translation depends on besides the schema: also the types that the client gives the parameters. */
    record Source(String text, ZoneId zone, List<@Nullable PgType> declared) {}

    private final Source source;
    private final Plan plan;

    /** Translator, which is replaced with the schema. */
    private final SqlTranslator origin;

    private final ResultColumns columns;

    /** JDBC statement that nobody uses, and its connection. */
    private @Nullable PreparedStatement idle;

    private @Nullable Connection owner;

    Translated(Source source, SqlTranslator origin) {
        this.source = source;
        this.plan = origin.plan(source.text(), source.zone(), source.declared());
        this.origin = origin;
        this.columns = new ResultColumns(plan.columnNames(), plan.statement().columns());
    }

    /** Returns the text of the client. */
    String text() {
        return source.text();
    }

    Source source() {
        return source;
    }

    Plan plan() {
        return plan;
    }

    PgStatement statement() {
        return plan.statement();
    }

    ResultColumns columns() {
        return columns;
    }

    boolean isOf(SqlTranslator translator) {
        return origin.equals(translator);
    }

    /** Returns a JDBC statement, which is to be given back. */
    PreparedStatement take(Connection connection) throws SQLException {
        PreparedStatement kept = idle;
        idle = null;
        if (kept != null && connection.equals(owner)) {
            return kept;
        }
        Quietly.close(kept);
        return connection.prepareStatement(statement().sql());
    }

    /** Keeps a JDBC statement for the next execution. */
    void giveBack(Connection connection, PreparedStatement used) {
        if (idle == null) {
            idle = used;
            owner = connection;
        } else {
            Quietly.close(used);
        }
    }

    @Override
    public void close() {
        Quietly.close(idle);
        idle = null;
    }
}
