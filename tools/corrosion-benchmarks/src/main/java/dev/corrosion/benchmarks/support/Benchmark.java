package dev.corrosion.benchmarks.support;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A subcommand of the benchmarks. The initial value of an option's field is its default. A {@code paramLabel} such as {@code 1..100}
 * or {@code 1..*} is the range that the option accepts. A path must exist, and is made absolute.
 */
public abstract class Benchmark {

    protected Report report = new Report(System.out);

    public final void run(Report report) throws Exception {
        this.report = report;
        run();
    }

    protected abstract void run() throws Exception;

    /** Splits the value of an option at spaces. picocli's {@code split} would make an empty value one empty word. */
    public static List<String> words(String value) {
        return value.isBlank() ? List.of() : List.of(value.trim().split("\\s+"));
    }

    /** Returns the value of an option that names all choices. */
    protected static String all(Object[] choices) {
        return Arrays.stream(choices).map(String::valueOf).collect(Collectors.joining(" "));
    }

    /** Returns the choices that the value of an option names by their {@code toString}, in their own order. */
    @SafeVarargs
    @SuppressWarnings("varargs")
    public static <T> List<T> choices(String option, String value, T... choices) {
        List<String> chosen = words(value);
        String known = all(choices);
        require(!chosen.isEmpty() && words(known).containsAll(chosen), option + " must be one or more of " + known);
        return Arrays.stream(choices)
                .filter(choice -> chosen.contains(String.valueOf(choice)))
                .toList();
    }

    protected static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new UsageException(otherwise);
        }
    }
}
