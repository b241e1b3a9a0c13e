package dev.corrosion.query.plan;

import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.syntax.From;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Reads the tables of a FROM clause. */
final class FromClause {

    private static final int MAX_SOURCES = 16;

    private FromClause() {}

    /**
     * @param aliases lower-case names that the query assigns to its columns
     * @throws NotFollowed if there is anything but tables with keys, joined by INNER, CROSS and LEFT JOIN
     */
    static List<FromTable> read(From clause, DatabaseSchema catalog, Set<String> aliases) {
        if (clause.items().size() > MAX_SOURCES) {
            throw new NotFollowed("it joins more than " + MAX_SOURCES + " tables");
        }
        List<FromTable> sources = new ArrayList<>();
        for (From.Item item : clause.items()) {
            FromTable source = source(item, catalog);
            if (sources.stream().anyMatch(other -> SqlNames.same(other.alias(), source.alias()))) {
                throw new NotFollowed("two of its tables are called " + source.alias());
            }
            sources.add(source);
        }
        for (From.Item item : clause.items()) {
            // An inner ON after a LEFT JOIN is an additional condition on its result, like WHERE
            if (item.on() != null
                    && !item.join().keepsLeft()
                    && Expressions.mayReferToOptional(item.on(), sources, aliases)) {
                throw new NotFollowed("an inner JOIN depends on a LEFT JOIN");
            }
        }
        return List.copyOf(sources);
    }

    private static FromTable source(From.Item item, DatabaseSchema catalog) {
        if (item.natural() || item.join().keepsRight()) {
            throw new NotFollowed(
                    "it has a " + (item.natural() ? "NATURAL" : item.join().name()) + " JOIN");
        }
        if (!item.using().isEmpty()) {
            throw new NotFollowed("it has a USING");
        }
        From.Source source = item.source();
        if (!(source.rows() instanceof From.Table table) || table.arguments() != null) {
            throw new NotFollowed("it reads from something that is not a table");
        }
        if (table.schema() != null && !SqlNames.same("main", table.schema())) {
            throw new NotFollowed(table.name() + " is not in the main schema");
        }
        if (source.index() != null) {
            throw new NotFollowed("it says which index is to be used");
        }
        String alias = Objects.requireNonNullElse(source.alias(), table.name());
        return FromTable.of(catalog, table.name(), alias, item.join().keepsLeft());
    }
}
