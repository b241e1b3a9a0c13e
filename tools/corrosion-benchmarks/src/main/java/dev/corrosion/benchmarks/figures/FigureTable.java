package dev.corrosion.benchmarks.figures;

import dev.corrosion.benchmarks.support.BenchmarkException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A table of Markdown and the benchmark that fills it.
 *
 * @param command arguments of the benchmark, in which an option without a value stands for the path of a program
 * @param rows the table, in which {@code {name}} stands for a line of the benchmark's output
 */
record FigureTable(String command, String rows) {

    /** Other products. Their results begin with these names, and each has an option of the same name. */
    private static final List<String> PEERS = List.of("consul", "eureka", "haproxy");

    private static final Pattern PLACEHOLDER = Pattern.compile("\\{([^}]+)}");
    private static final MathContext THREE_DIGITS = new MathContext(3);

    /** Reads tables that are separated by empty lines, and each of which begins with {@code $ command}. */
    static List<FigureTable> parse(String text) {
        return Arrays.stream(text.strip().split("\\r?\\n\\r?\\n", -1))
                .map(block -> block.substring("$ ".length()).split("\\R", 2))
                .map(parts -> new FigureTable(parts[0], parts[1]))
                .toList();
    }

    String benchmark() {
        return command.split(" ", 2)[0];
    }

    /** Returns the arguments, without the options of programs that are absent. */
    List<String> arguments(Map<String, Path> programs) {
        List<String> arguments = new ArrayList<>(List.of(benchmark()));
        String[] options = command.split(" --", -1);
        for (int i = 1; i < options.length; i++) {
            String[] option = options[i].split(" ", 2);
            Object value = option.length == 2 ? option[1] : programs.get(option[0]);
            if (value != null) {
                arguments.addAll(List.of("--" + option[0], value.toString()));
            }
        }
        return arguments;
    }

    /** Returns the table with the figures of the output, and with dashes for the products that are absent. */
    String fill(String output, Set<String> programs) {
        return PLACEHOLDER.matcher(rows).replaceAll(placeholder -> {
            String name = placeholder.group(1);
            boolean absent = PEERS.stream().anyMatch(peer -> name.startsWith(peer) && !programs.contains(peer));
            return absent ? "-" : figure(name, output);
        });
    }

    private String figure(String name, String output) {
        Matcher line = Pattern.compile("(?m)^" + Pattern.quote(name) + ": (-?[\\d.]+)(/s| %| [mn]?s\\b| [KM]i?B|)")
                .matcher(output);
        if (!line.find()) {
            throw new BenchmarkException(benchmark() + " has printed no number for " + name);
        }
        return new BigDecimal(line.group(1))
                        .round(THREE_DIGITS)
                        .stripTrailingZeros()
                        .toPlainString()
                + line.group(2);
    }
}
