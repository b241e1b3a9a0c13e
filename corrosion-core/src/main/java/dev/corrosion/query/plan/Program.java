package dev.corrosion.query.plan;

import dev.corrosion.memory.HeapMeter;
import dev.corrosion.sql.PlainSql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Program to which SQLite compiled a query, as shown by EXPLAIN. It tells what a query really does. */
record Program(List<Instruction> instructions) {

    private static final int INSTRUCTION_BYTES = 128;

    /** Instruction of the program: "The SQLite Bytecode Engine". */
    record Instruction(String opcode, long p1, long p2, long p3, String p4) {

        /** Returns the name of the called function, without the number of its arguments. */
        String function() {
            int open = p4.indexOf('(');
            return open < 0 ? p4 : p4.substring(0, open);
        }
    }

    /** @throws SQLException if SQLite does not accept the query */
    static Program of(Connection connection, String sql) throws SQLException {
        List<Instruction> instructions = new ArrayList<>();
        HeapMeter meter = new HeapMeter();
        PlainSql.forEach(connection, "EXPLAIN " + sql, row -> {
            meter.allocated(INSTRUCTION_BYTES);
            instructions.add(new Instruction(
                    row.getString("opcode"),
                    row.getLong("p1"),
                    row.getLong("p2"),
                    row.getLong("p3"),
                    Objects.requireNonNullElse(row.getString("p4"), "")));
        });
        return new Program(List.copyOf(instructions));
    }

    List<Instruction> all(String... opcodes) {
        Set<String> wanted = Set.of(opcodes);
        return instructions.stream()
                .filter(step -> wanted.contains(step.opcode()))
                .toList();
    }

    boolean writes() {
        return !all("OpenWrite", "ParseSchema", "Destroy", "SetCookie").isEmpty()
                || all("Transaction").stream().anyMatch(step -> step.p2() != 0);
    }
}
