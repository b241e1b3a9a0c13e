package dev.corrosion.benchmarks.support;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Command line options of a benchmark in the form {@code --name value}. Options that are never read are rejected. */
public final class Arguments {

    private final Map<String, String> values = new HashMap<>();

    private Arguments() {}

    /**
     * Parses the options of a benchmark.
     *
     * @param options reads all options that the benchmark supports
     * @throws UsageException if an option is unknown, or its value is missing or invalid
     */
    public static <T> T parse(List<String> arguments, Function<Arguments, T> options) {
        Arguments given = new Arguments();
        for (int i = 0; i < arguments.size(); i += 2) {
            if (i + 1 == arguments.size()) {
                throw new UsageException(arguments.get(i) + " requires a value");
            }
            given.values.put(arguments.get(i), arguments.get(i + 1));
        }
        T parsed = options.apply(given);
        given.values.keySet().stream().findFirst().ifPresent(left -> {
            throw new UsageException("unknown option " + left);
        });
        return parsed;
    }

    public int number(String name, int ifAbsent) {
        return value(name, ifAbsent, Integer::valueOf);
    }

    /** Returns a number within bounds, which apply to the default too. */
    public int number(String name, int ifAbsent, int least, int most) {
        int value = number(name, ifAbsent);
        if (value < least || value > most) {
            throw new UsageException(name + " must be from " + least + " to " + most);
        }
        return value;
    }

    public long longNumber(String name, long ifAbsent) {
        return value(name, ifAbsent, Long::valueOf);
    }

    public double decimal(String name, double ifAbsent) {
        return value(name, ifAbsent, Double::valueOf);
    }

    /** Returns a list of words that are separated by spaces. */
    public List<String> words(String name, List<String> ifAbsent) {
        return value(
                name,
                ifAbsent,
                value -> value.isBlank() ? List.of() : List.of(value.trim().split("\\s+")));
    }

    /** Returns the absolute path of a file or directory, which must exist if the option is given. */
    public Optional<Path> path(String name) {
        Optional<Path> path =
                Optional.ofNullable(values.remove(name)).map(Path::of).map(Path::toAbsolutePath);
        if (path.isPresent() && !Files.exists(path.get())) {
            throw new UsageException(name + ": " + path.get() + " does not exist");
        }
        return path;
    }

    public Path requiredPath(String name) {
        return path(name).orElseThrow(() -> new UsageException(name + " is required"));
    }

    /** Returns the choices that an option names by their {@code toString}, or all if the option is absent. */
    public <T> List<T> choices(String name, List<T> all) {
        List<String> known = all.stream().map(String::valueOf).toList();
        List<String> chosen = words(name, known);
        if (chosen.isEmpty() || !known.containsAll(chosen)) {
            throw new UsageException(name + " must be one or more of " + String.join(" ", known));
        }
        return all.stream()
                .filter(choice -> chosen.contains(String.valueOf(choice)))
                .toList();
    }

    public <T> T value(String name, T ifAbsent, Function<String, T> reader) {
        @Nullable String value = values.remove(name);
        if (value == null) {
            return ifAbsent;
        }
        try {
            return reader.apply(value);
        } catch (NumberFormatException e) {
            throw new UsageException(name + " must be a number, not " + value, e);
        }
    }
}
