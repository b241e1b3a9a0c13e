package dev.corrosion;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A row of a table was written, on any node.
 *
 * @param table name as declared
 * @param type what happened to the row
 * @param key primary key in the order of its declaration; empty for {@link Type#ANY}
 * @param actor author; null if the change was not a transaction
 * @param version version of that actor; 0 if there is none
 */
public record TableUpdate(
        String table,
        Type type,
        List<@Nullable Object> key,
        @Nullable ActorId actor,
        long version) {

    /** What happened to a row. */
    public enum Type {
        /** The row exists, new or changed. */
        UPSERT,
        /** The row was deleted. */
        DELETE,
        /** Any row may have changed: a transaction was very large, or a snapshot replaced the database. */
        ANY
    }
}
