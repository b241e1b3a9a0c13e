package dev.corrosion.simulation.scenarios;

import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;

/** Reloads running nodes with variants of a schema: with other views, constraints that hide rows, and further columns. */
final class OracleReloads {

    private final Random random;
    private final List<String> ddl;
    private final int tables;

    OracleReloads(Random random, List<String> ddl, int tables) {
        this.random = random;
        this.ddl = ddl;
        this.tables = tables;
    }

    String original() {
        return String.join(";\n", ddl);
    }

    String variant() {
        return ddl.stream().map(this::vary).collect(Collectors.joining(";\n"));
    }

    private String vary(String statement) {
        if (random.nextBoolean()) {
            return statement;
        } else if (statement.startsWith("CREATE VIEW k_")) {
            return statement.replaceFirst("FROM t\\d", "FROM t" + random.nextInt(tables));
        } else if (statement.startsWith("CREATE VIEW v_")) {
            return statement + " WHERE a IS NOT " + (random.nextBoolean() ? "NULL" : "1");
        } else if (!statement.startsWith("CREATE TABLE")) {
            return statement;
        }
        return random.nextInt(4) == 0
                ? statement.replace(", PRIMARY KEY", ", z TEXT, PRIMARY KEY")
                : statement.replace(", PRIMARY KEY", ", CHECK (a IS NOT " + (1 + random.nextInt(2)) + "), PRIMARY KEY");
    }
}
