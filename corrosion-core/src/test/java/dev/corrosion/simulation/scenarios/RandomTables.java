package dev.corrosion.simulation.scenarios;

import dev.corrosion.Statement;
import dev.corrosion.query.OracleQueries;
import dev.corrosion.query.OracleQueries.OracleQuery;
import dev.corrosion.query.OracleSchema;
import dev.corrosion.query.OracleWorkload;
import dev.corrosion.query.OracleWrites;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Workload on an {@link OracleSchema}, in which each query has its own text. */
final class RandomTables implements OracleWorkload {

    private final Random random;
    private final OracleSchema schema;
    private final OracleWrites writes;
    private final boolean copies;

    RandomTables(Random random, boolean copies) {
        this.random = random;
        this.copies = copies;
        schema = OracleSchema.replicated(random);
        writes = new OracleWrites(random, schema);
    }

    @Override
    public List<String> ddl() {
        return schema.ddl(random);
    }

    @Override
    public Map<String, String> keys() {
        Map<String, String> keys = new TreeMap<>();
        schema.tables().forEach(table -> keys.put(table.name(), String.join(", ", table.keyNames())));
        return keys;
    }

    @Override
    public List<OracleQuery> queries() {
        return List.of(copies ? copying() : new OracleQueries(random, schema).next());
    }

    private OracleQuery copying() {
        OracleSchema.OracleTable table =
                schema.tables().get(random.nextInt(schema.tables().size()));
        String columns = table.columns().stream()
                .filter(column -> !column.constraint().startsWith("AS ") && random.nextBoolean())
                .map(OracleSchema.OracleColumn::name)
                .collect(Collectors.joining(", "));
        return new OracleQuery(
                Statement.of("SELECT " + (columns.isEmpty() ? "*" : columns) + " FROM " + table.name()), false);
    }

    @Override
    public List<Statement> transaction() {
        List<Statement> statements = new ArrayList<>();
        int changes = random.nextInt(6) == 0 ? 6 : 1 + random.nextInt(2);
        for (int i = 0; i < changes; i++) {
            statements.add(writes.next());
        }
        return statements;
    }

    @Override
    public Statement everywhere() {
        return writes.everywhere();
    }
}
