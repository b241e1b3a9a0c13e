package dev.corrosion.sql;

import java.sql.SQLException;

/** A consumer that may use the database. */
@FunctionalInterface
public interface SqlConsumer<T> {

    void accept(T value) throws SQLException;
}
