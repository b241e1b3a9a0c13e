package dev.corrosion.query.plan;

import dev.corrosion.memory.HeapMeter;
import dev.corrosion.sql.PlainSql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Program to which SQLite compiled a query, as shown by EXPLAIN. It tells what a query really does. */
record Program(List<Instruction> instructions) {

    private static final int INSTRUCTION_BYTES = 128;

    /** Instruction of the program: "The SQLite Bytecode Engine". */
    record Instruction(
            String opcode,
            long p1,
            long p2,
            long p3,
            @Nullable String p4) {
        boolean is(String... opcodes) {
            return List.of(opcodes).contains(opcode);
        }

        /** Returns the name of the called function, without the number of its arguments. */
        String function() {
            String name = Objects.requireNonNullElse(p4, "");
            int open = name.indexOf('(');
            return open < 0 ? name : name.substring(0, open);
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
                    row.getString("p4")));
        });
        return new Program(List.copyOf(instructions));
    }

    boolean writes() {
        return instructions.stream().anyMatch(step -> step.is("OpenWrite", "ParseSchema", "Destroy", "SetCookie"))
                || instructions.stream().anyMatch(step -> step.is("Transaction") && step.p2() != 0);
    }
}
