package dev.corrosion.crdt.replica;

import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.Connection;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The connection that the parts of a {@link Replica} write with, once the database is open. On the writer thread. */
final class WriterConnection {

    private @Nullable PreparedStatements statements;
    private @Nullable Actors actors;

    void open(Connection connection) {
        statements = new PreparedStatements(connection);
        actors = new Actors(statements);
    }

    PreparedStatements statements() {
        return Objects.requireNonNull(statements, "the database is not open");
    }

    /** Returns the statements, and refuses any other connection. */
    PreparedStatements statements(Connection connection) {
        PreparedStatements prepared = statements();
        if (!prepared.isFor(connection)) {
            throw new IllegalArgumentException("not the writer connection of this replica");
        }
        return prepared;
    }

    Actors actors() {
        return Objects.requireNonNull(actors, "the database is not open");
    }
}
