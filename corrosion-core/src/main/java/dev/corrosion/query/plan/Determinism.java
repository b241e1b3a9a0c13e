package dev.corrosion.query.plan;

import dev.corrosion.CorrosionException;
import dev.corrosion.query.plan.Program.Instruction;
import dev.corrosion.sql.CachedSql;
import dev.corrosion.sql.Nesting;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlToken.Kind;
import dev.corrosion.sql.TimeFunctions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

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

    /**
     * A place at which a function is called.
     *
     * @param doubt the lower, the surer it is that this call reads the clock; 0 if it has no time, and so uses the current one
     */
    private record Call(SqlToken name, boolean isInView, int doubt) {}

    private Determinism() {}

    /** Returns whether a text {@code now} in a parameter may mean the current time. */
    static boolean readsDates(Program program) {
        return program.all("Function", "PureFunc").stream()
                .anyMatch(call -> !times(call.function()).isEmpty());
    }

    /**
     * Checks a query.
     *
     * @param texts text of the query, and then those of the views that it uses
     * @throws CorrosionException if the query is rejected
     */
    static void require(Program program, List<String> texts) {
        List<Instruction> called = program.all("Function", "PureFunc");
        for (Instruction call : called) {
            if (NEVER.contains(SqlNames.lower(call.function()))) {
                throw refuse(call.function(), texts);
            }
        }
        Set<Long> present = program.all("String8").stream()
                .filter(step -> TimeFunctions.isNow(step.p4()))
                .map(Instruction::p2)
                .collect(Collectors.toSet());
        for (Instruction call : called) {
            long firstArgument = call.p2(); // 0 without any, as in date(*)
            if (times(call.function()).stream()
                    .anyMatch(index -> firstArgument == 0 || present.contains(firstArgument + index))) {
                throw refuse(call.function(), texts);
            }
        }
        // The program does not show that strftime has only a format.
        for (Call call : readsDates(program) ? calls(texts) : List.<Call>of()) {
            if (call.doubt() == 0) {
                throw refuse(call.name().name(), texts);
            }
        }
    }

    private static List<Integer> times(String function) {
        return TimeFunctions.timeArguments(SqlNames.lower(function));
    }

    /** Reads tokens, since a query without a syntax tree must be rejected too. */
    private static List<Call> calls(List<String> texts) {
        List<Call> calls = new ArrayList<>();
        for (int text = 0; text < texts.size(); text++) {
            List<SqlToken> tokens = CachedSql.of(texts.get(text)).storedTokens();
            for (int i = 0; i < tokens.size(); i++) {
                String name = SqlNames.lower(tokens.get(i).name());
                boolean isCalled = SqlToken.isAt(tokens, i + 1, "(");
                if (TimeFunctions.KEYWORDS.containsKey(name) || (isCalled && NEVER.contains(name))) {
                    calls.add(new Call(tokens.get(i), text > 0, Integer.MAX_VALUE));
                } else if (isCalled && !times(name).isEmpty()) {
                    calls.add(new Call(tokens.get(i), text > 0, doubt(times(name), Nesting.items(tokens, i + 1))));
                }
            }
        }
        return calls;
    }

    /** Returns 0 without a time, and else the number of tokens in the shortest time that contains {@code 'now'}. */
    private static int doubt(List<Integer> times, List<List<SqlToken>> arguments) {
        if (arguments.size() <= times.get(0)) {
            return 0;
        }
        return times.stream()
                .filter(index -> index < arguments.size())
                .map(arguments::get)
                .filter(time -> time.stream().anyMatch(Determinism::isNow))
                .mapToInt(List::size)
                .min()
                .orElse(Integer.MAX_VALUE);
    }

    private static boolean isNow(SqlToken token) {
        return token.kind() == Kind.LITERAL && TimeFunctions.isNow(SqlNames.textOf(token.text()));
    }

    /** The program does not tell where a call is written, and the query may have harmless calls of the same function. */
    private static CorrosionException refuse(String function, List<String> texts) {
        String why =
                function + " returns a different value each time although no row has changed, so the query cannot be"
                        + " subscribed to; pass the value as a parameter";
        return calls(texts).stream()
                .filter(call -> SqlNames.same(call.name().name(), function))
                .min(Comparator.comparingInt(Call::doubt).thenComparing(Call::isInView))
                .filter(call -> !call.isInView())
                .map(call -> SqlCheck.refuse(texts.get(0), call.name().start(), why))
                .orElseGet(() -> new CorrosionException("in a view used by the query: " + why));
    }
}
