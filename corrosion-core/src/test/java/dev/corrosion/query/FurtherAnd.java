package dev.corrosion.query;

import dev.corrosion.Statement;
import dev.corrosion.query.routing.QueryRouter;
import dev.corrosion.query.rows.ChangedRows;
import dev.corrosion.query.rows.WrittenRow;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Checks that a further condition on the result of a generated query never lets a write reach it that did not before. */
final class FurtherAnd {

    private final QueryEngine engine;
    private final QueryRouter<Evaluation> router;
    private final Map<Evaluation, Evaluation> wideByNarrow = new HashMap<>();

    FurtherAnd(QueryEngine engine) {
        this.engine = engine;
        this.router = engine.newRouter();
    }

    void add(Connection connection, Evaluation query) throws SQLException {
        int width = query.analysis().columns().size();
        String columns = IntStream.range(0, width).mapToObj(i -> "k" + i).collect(Collectors.joining(", "));
        String sql = "WITH result(" + columns + ") AS (" + query.sql() + ") SELECT * FROM result";
        Object[] parameters = query.parameters().toArray();
        Evaluation wide = engine.evaluation(connection, Statement.of(sql, parameters));
        Evaluation narrow =
                engine.evaluation(connection, Statement.of(sql + " WHERE k0 IN (1, 2, 'a') OR k1 = 1", parameters));
        // With another plan, SQLite may read other tables or indexes.
        if (wide.analysis().readSet().equals(narrow.analysis().readSet())) {
            router.register(wide, wide.analysis().routing(), wide);
            router.register(narrow, narrow.analysis().routing(), narrow);
            wideByNarrow.put(narrow, wide);
        }
    }

    /** Returns the number of pairs that were compared. */
    int check(Connection connection, List<WrittenRow> rows, ChangedRows changed) throws SQLException {
        Set<Evaluation> reached = router.route(connection, rows, changed).keySet();
        wideByNarrow.forEach((narrow, wide) -> {
            if (reached.contains(narrow) && !reached.contains(wide)) {
                throw new AssertionError(
                        "only its last condition lets a write reach " + narrow.sql() + narrow.parameters());
            }
        });
        return wideByNarrow.size();
    }
}
