package dev.corrosion.query.plan;

import dev.corrosion.CorrosionException;
import dev.corrosion.query.plan.Program.Instruction;
import dev.corrosion.sql.Nesting;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlToken.Kind;
import dev.corrosion.sql.SqlTokenizer;
import dev.corrosion.sql.TimeFunctions;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Rejects queries whose result may change without a change of rows: those that call a function of random numbers, the
 * current time, or the history of the connection. SQLite's compiled program shows which functions are called, including
 * those in views.
 */
final class Determinism {

    private static final Set<String> NEVER = Set.of(
            "random",
            "randomblob",
            "changes",
            "total_changes",
            "last_insert_rowid",
            "current_date",
            "current_time",
            "current_timestamp",
            "load_extension");

    private final String sql;
    private final Program program;

    Determinism(String sql, Program program) {
        this.sql = sql;
        this.program = program;
    }

    /** Returns whether a text {@code now} in a parameter may mean the current time. */
    boolean readsDates() {
        return program.instructions().stream().anyMatch(Determinism::isTime);
    }

    static boolean isNow(Object value) {
        return TimeFunctions.isNow(value);
    }

    /**
     * Checks the query.
     *
     * @param texts texts of the query and of the views that it uses
     * @throws CorrosionException if the query is rejected
     */
    void require(List<String> texts) {
        for (Instruction step : program.instructions()) {
            if (step.is("Function", "PureFunc") && NEVER.contains(SqlNames.lower(step.function()))) {
                throw refuse(step.function());
            }
        }
        if (!readsDates()) {
            return;
        }
        Set<Long> present = new HashSet<>();
        for (Instruction step : program.instructions()) {
            if (step.is("String8") && isNow(Objects.requireNonNullElse(step.p4(), ""))) {
                present.add(step.p2());
            }
        }
        for (Instruction step : program.instructions()) {
            if (isTime(step) && usesPresent(step, present)) {
                throw refuse(step.function());
            }
        }
        texts.forEach(this::requireTimes);
    }

    private static boolean isTime(Instruction step) {
        return step.is("Function", "PureFunc")
                && !TimeFunctions.timeArguments(SqlNames.lower(step.function())).isEmpty();
    }

    private static boolean usesPresent(Instruction call, Set<Long> present) {
        return TimeFunctions.timeArguments(SqlNames.lower(call.function())).stream()
                .anyMatch(index -> present.contains(call.p2() + index));
    }

    /** Without a time value, these functions use the current time. */
    private void requireTimes(String text) {
        List<SqlToken> tokens = SqlTokenizer.tokenizeStored(text);
        for (int i = 0; i + 1 < tokens.size(); i++) {
            List<Integer> times =
                    TimeFunctions.timeArguments(SqlNames.lower(tokens.get(i).name()));
            boolean call =
                    tokens.get(i).kind() != Kind.LITERAL && tokens.get(i + 1).is("(");
            if (!times.isEmpty() && call && Nesting.items(tokens, i + 1).size() <= times.get(0)) {
                throw refuse(tokens.get(i).name());
            }
        }
    }

    private CorrosionException refuse(String function) {
        String why =
                function + " returns a different value each time although no row has changed, so the query cannot be"
                        + " subscribed to; pass the value as a parameter";
        int offset = SqlPosition.ofName(sql, function);
        return offset < 0
                ? new CorrosionException("in a view used by the query: " + why)
                : SqlPosition.refuse(sql, offset, why);
    }
}
