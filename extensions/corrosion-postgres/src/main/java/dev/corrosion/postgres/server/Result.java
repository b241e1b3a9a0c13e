package dev.corrosion.postgres.server;

import dev.corrosion.postgres.protocol.MessageWriter;
import java.io.IOException;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** Result of a statement, of which a part may have been sent. */
interface Result extends AutoCloseable {

    /** Returns the columns with their types; null if the statement returns no rows. */
    @Nullable ResultColumns columns();

    /**
     * Sends rows as DataRow messages.
     *
     * @param max maximum number of rows; 0 for all
     * @return whether no rows are left
     */
    boolean send(MessageWriter out, Formats formats, long max) throws IOException, SQLException;

    /** Whether it occupies the database, until the last row is read. */
    boolean isOpen();

    /** Returns the tag for CommandComplete, which counts the rows that were changed or sent. */
    String tag();

    /** Frees what the result uses. Further calls do nothing. */
    @Override
    void close();
}
