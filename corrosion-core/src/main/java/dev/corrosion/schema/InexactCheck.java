package dev.corrosion.schema;

import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import dev.corrosion.sql.WireNames;
import dev.corrosion.store.sqlite.UserSql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * A CHECK that calculates with decimals. SQLite evaluates it with integers and floating-point numbers, and the table cannot call our
 * functions, since earlier releases could not write to it then.
 */
record InexactCheck(String table, String written, String normalized) {

    /** @param scratch has the table */
    static List<InexactCheck> of(Connection scratch, DeclaredSchema.Table table) throws SQLException {
        List<InexactCheck> found = new ArrayList<>();
        for (List<SqlToken> check : checks(table.sql())) {
            String condition = SqlToken.span(table.sql(), check.subList(1, check.size()));
            if (UserSql.calculatesDecimals(scratch, table.name(), condition)) {
                found.add(new InexactCheck(table.name(), "CHECK " + condition, normalize(check, table.names())));
            }
        }
        return found;
    }

    private static List<List<SqlToken>> checks(String create) {
        return ReplicationRules.checks(SqlTokenizer.tokenizeStored(create));
    }

    private static String normalize(List<SqlToken> check, WireNames names) {
        return SqlToken.normalize(TableShapes.onTheWire(check, names));
    }

    boolean existsIn(Connection database) throws SQLException {
        WireNames names = WireNames.read(database, table);
        String select = "SELECT sql FROM sqlite_schema WHERE type = 'table' AND name = ? COLLATE NOCASE";
        return PlainSql.texts(database, select, table).stream()
                .flatMap(create -> checks(create).stream())
                .anyMatch(check -> normalize(check, names).equals(normalized));
    }

    String objection() {
        return "the " + written + " of the table " + table
                + " calculates with decimals, which SQLite does inexactly in a"
                + " CHECK. Compare the column itself, as in price >= 0.05 or round(price, 2) = price, or test the"
                + " calculation in a trigger that calls RAISE";
    }
}
