package dev.corrosion.query.plan;

import dev.corrosion.CorrosionException;
import dev.corrosion.query.plan.Program.Instruction;
import dev.corrosion.sql.Nesting;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlToken.Kind;
import dev.corrosion.sql.SqlTokenizer;
import dev.corrosion.sql.TimeFunctions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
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

    /**
     * Checks the query.
     *
     * @param texts texts of the query and of the views that it uses
     * @throws CorrosionException if the query is rejected
     */
    void require(List<String> texts) {
        for (Instruction step : program.instructions()) {
            if (step.is("Function", "PureFunc") && NEVER.contains(SqlNames.lower(step.function()))) {
                throw refuse(step.function(), texts);
            }
        }
        if (!readsDates()) {
            return;
        }
        Set<Long> present = new HashSet<>();
        for (Instruction step : program.instructions()) {
            if (step.is("String8") && TimeFunctions.isNow(step.p4())) {
                present.add(step.p2());
            }
        }
        for (Instruction step : program.instructions()) {
            if (isTime(step) && usesPresent(step, present)) {
                throw refuse(step.function(), texts);
            }
        }
        for (String text : texts) {
            for (Call call : calls(text)) {
                if (call.omitsTime()) {
                    throw refuse(call.name().name(), texts);
                }
            }
        }
    }

    private static boolean isTime(Instruction step) {
        return step.is("Function", "PureFunc")
                && !TimeFunctions.timeArguments(SqlNames.lower(step.function())).isEmpty();
    }

    private static boolean usesPresent(Instruction call, Set<Long> present) {
        return TimeFunctions.timeArguments(SqlNames.lower(call.function())).stream()
                .anyMatch(index -> present.contains(call.p2() + index));
    }

    /** A call of one of the functions in question. */
    private record Call(SqlToken name, List<Integer> times, List<List<SqlToken>> arguments) {

        /** Without a time value, a function uses the current time. */
        boolean omitsTime() {
            return !times.isEmpty() && arguments.size() <= times.get(0);
        }

        /** Returns the number of tokens in the shortest time that contains {@code 'now'}. The lower, the surer it is the cause. */
        int doubt() {
            return omitsTime()
                    ? 0
                    : times.stream()
                            .filter(index -> index < arguments.size())
                            .map(arguments::get)
                            .filter(time -> time.stream()
                                    .anyMatch(token -> token.kind() == Kind.LITERAL
                                            && TimeFunctions.isNow(token.text().replace("'", ""))))
                            .mapToInt(List::size)
                            .min()
                            .orElse(Integer.MAX_VALUE);
        }
    }

    private static List<Call> calls(String text) {
        List<SqlToken> tokens = SqlTokenizer.tokenizeStored(text);
        List<Call> calls = new ArrayList<>();
        for (int i = 0; i < tokens.size(); i++) {
            String name = SqlNames.lower(tokens.get(i).name());
            List<Integer> times = TimeFunctions.timeArguments(name);
            if (TimeFunctions.KEYWORDS.containsKey(name)) {
                calls.add(new Call(tokens.get(i), times, List.of()));
            } else if ((!times.isEmpty() || NEVER.contains(name)) && SqlToken.isAt(tokens, i + 1, "(")) {
                calls.add(new Call(tokens.get(i), times, Nesting.items(tokens, i + 1)));
            }
        }
        return calls;
    }

    private static Optional<Call> likeliest(String function, List<String> texts) {
        return texts.stream()
                .flatMap(text -> calls(text).stream())
                .filter(call -> SqlNames.same(call.name().name(), function))
                .min(Comparator.comparingInt(Call::doubt));
    }

    /** The program does not tell where a call is written, and the query may have harmless calls of the same function. */
    private CorrosionException refuse(String function, List<String> texts) {
        String why =
                function + " returns a different value each time although no row has changed, so the query cannot be"
                        + " subscribed to; pass the value as a parameter";
        int least = likeliest(function, texts).map(Call::doubt).orElse(Integer.MAX_VALUE);
        return likeliest(function, List.of(sql))
                .filter(call -> call.doubt() <= least)
                .map(call -> SqlPosition.refuse(sql, call.name().start(), why))
                .orElseGet(() -> new CorrosionException("in a view used by the query: " + why));
    }
}
