package dev.corrosion.query.plan;

import dev.corrosion.CorrosionException;
import dev.corrosion.query.plan.Program.Instruction;
import dev.corrosion.sql.Nesting;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlToken.Kind;
import dev.corrosion.sql.SqlTokenizer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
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

    /** Date and time functions with the number of arguments before the first time value. */
    private static final Map<String, Integer> TIMES =
            Map.of("date", 0, "time", 0, "datetime", 0, "julianday", 0, "unixepoch", 0, "timediff", 0, "strftime", 1);

    /** Values that these functions interpret as the current time. */
    private static final Set<String> NOW = Set.of("now", "subsec", "subsecond");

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
        return value instanceof String text && NOW.contains(SqlNames.lower(text));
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
        return step.is("Function", "PureFunc") && TIMES.containsKey(SqlNames.lower(step.function()));
    }

    private static boolean usesPresent(Instruction call, Set<Long> present) {
        String function = SqlNames.lower(call.function());
        long first = call.p2() + Objects.requireNonNull(TIMES.get(function));
        return present.contains(first) || (function.equals("timediff") && present.contains(first + 1));
    }

    /** Without a time value, these functions use the current time. */
    private void requireTimes(String text) {
        List<SqlToken> tokens = SqlTokenizer.tokenizeStored(text);
        for (int i = 0; i + 1 < tokens.size(); i++) {
            Integer before = TIMES.get(SqlNames.lower(tokens.get(i).name()));
            boolean call =
                    tokens.get(i).kind() != Kind.LITERAL && tokens.get(i + 1).is("(");
            if (before != null && call && Nesting.items(tokens, i + 1).size() <= before) {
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
