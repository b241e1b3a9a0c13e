package dev.corrosion.benchmarks.interfaces;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;

/** Any JDBC driver, with one connection and a new statement for each operation. It has no live queries, so it queries again. */
class JdbcAccess implements Access {

    final Connection connection;

    JdbcAccess(Connection connection) {
        this.connection = connection;
    }

    @Override
    public int read(long id) throws SQLException {
        return query(BY_KEY, id);
    }

    @Override
    public int page(long from) throws SQLException {
        return query(PAGE, from);
    }

    @Override
    public void write(double price, long... ids) throws SQLException {
        connection.setAutoCommit(ids.length == 1);
        try (PreparedStatement update = connection.prepareStatement(UPDATE)) {
            for (long id : ids) {
                update.setDouble(1, price);
                update.setLong(2, id);
                if (ids.length == 1) {
                    update.executeUpdate();
                    return;
                }
                update.addBatch();
            }
            update.executeBatch();
        }
        connection.setAutoCommit(true); // commits
    }

    @Override
    public int firstResult(long shelf, long unused) throws SQLException {
        return query(SHELF, shelf, unused);
    }

    @Override
    public Watch watch(long shelf) throws SQLException {
        return () -> query(SHELF, shelf, -1);
    }

    final int query(String sql, long... parameters) throws SQLException {
        try (PreparedStatement select = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                select.setLong(i + 1, parameters[i]);
            }
            int count = 0;
            try (ResultSet rows = select.executeQuery()) {
                for (; rows.next(); count++) {
                    rows.getLong(1);
                    rows.getLong(2);
                    rows.getString(3);
                    rows.getDouble(4);
                    rows.getString(5);
                }
            }
            return count;
        }
    }
}
