package dev.corrosion.postgres.sql.routines;

import static dev.corrosion.postgres.type.PgType.UNKNOWN;

import dev.corrosion.postgres.type.PgType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The table of the operators, functions and casts that agree with PostgreSQL. What it does not have is refused.
 *
 * <p>A signature is written as {@code names(parameters) result}. Names of casts begin with {@code ::}, and those that
 * only the analysis uses with {@code $}. The last parameter may end with {@code ...}, or be the session's {@code zone}.
 * A question mark at the end says that the body is called for nulls too. {@code T} is the type given to {@link #of}.
 */
public final class Routines {
    private static final List<Routine> ALL = new ArrayList<>();
    private static final Map<String, List<Routine>> NAMED = new HashMap<>();

    static {
        Routines table = new Routines(UNKNOWN);
        TextFunctions.addTo(table);
        NumberFunctions.addTo(table);
        TimeFunctions.addTo(table);
        TimeFields.addTo(table);
        JsonFunctions.addTo(table);
        ArrayFunctions.addTo(table);
        Conversions.addTo(table);
    }

    private final PgType variable;

    private Routines(PgType variable) {
        this.variable = variable;
    }

    public static Routine byId(int id) {
        return ALL.get(id);
    }

    public static List<Routine> named(String name) {
        return NAMED.getOrDefault(name, List.of());
    }

    public static @Nullable Routine exact(String name, List<PgType> parameters) {
        for (Routine routine : named(name)) {
            if (routine.parameters().equals(parameters)) {
                return routine;
            }
        }
        return null;
    }

    Routines of(PgType type) {
        return new Routines(type);
    }

    void sql(String signature, String template) {
        add(signature, template, null);
    }

    void java(String signature, Routine.Body body) {
        add(signature, "#0", body);
    }

    void add(String signature, String template, Routine.@Nullable Body body) {
        int open = signature.indexOf('(');
        int close = signature.indexOf(')');
        String list = signature.substring(open + 1, close).replace("...", "").replace(",zone", "");
        List<PgType> parameters = list.isEmpty() ? List.of() : Lists.map(List.of(list.split(",", -1)), this::type);
        PgType result = type(signature.substring(close + 2).replace("?", ""));
        for (String written : signature.substring(0, open).split(" ", -1)) {
            String name = written.equals("::") ? written + result.shortName() : written;
            Routine routine = new Routine(
                    ALL.size(),
                    name,
                    parameters,
                    result,
                    signature.contains("..."),
                    signature.contains(",zone"),
                    !signature.endsWith("?"),
                    template,
                    body);
            ALL.add(routine);
            NAMED.computeIfAbsent(name, key -> new ArrayList<>()).add(routine);
        }
    }

    private PgType type(String name) {
        return Objects.requireNonNull(
                name.equals("T") ? variable : name.equals("T[]") ? variable.array() : PgType.named(name), name);
    }
}
