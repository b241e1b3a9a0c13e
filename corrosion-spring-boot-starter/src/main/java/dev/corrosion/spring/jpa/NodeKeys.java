package dev.corrosion.spring.jpa;

import dev.corrosion.sql.binding.InsertStatement;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.EnumSet;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.generator.BeforeExecutionGenerator;
import org.hibernate.generator.EventType;
import org.hibernate.generator.EventTypeSets;
import org.hibernate.type.descriptor.java.JavaType;
import org.jspecify.annotations.Nullable;

/**
 * Takes ids from the generator of the node, as from a sequence. Unlike with {@code IDENTITY}, the INSERT waits for the
 * flush and can be part of a batch, and the id can be a BIGINT, a part of a key, or span the tables of a hierarchy.
 */
final class NodeKeys implements BeforeExecutionGenerator {

    private static final long serialVersionUID = 1;

    private static final String NEXT = "SELECT " + InsertStatement.NEW_ID_FUNCTION + "()";

    private final JavaType<?> type;

    NodeKeys(JavaType<?> type) {
        this.type = type;
    }

    @Override
    public EnumSet<EventType> getEventTypes() {
        return EventTypeSets.INSERT_ONLY;
    }

    @Override
    public Object generate(
            SharedSessionContractImplementor session, Object entity, @Nullable Object present, EventType event) {
        return type.wrap(session.doReturningWork(NodeKeys::next), session);
    }

    /** Only a transaction that may write has the connection on which a node generates keys. */
    private static Long next(Connection connection) throws SQLException {
        if (connection.isReadOnly()) {
            throw new SQLException("a new entity cannot be saved in a read-only transaction", "25006");
        }
        boolean autoCommit = connection.getAutoCommit();
        if (autoCommit) {
            connection.setAutoCommit(false);
        }
        try (PreparedStatement query = connection.prepareStatement(NEXT);
                ResultSet key = query.executeQuery()) {
            key.next();
            return key.getLong(1);
        } finally {
            if (autoCommit) {
                connection.setAutoCommit(true);
            }
        }
    }
}
