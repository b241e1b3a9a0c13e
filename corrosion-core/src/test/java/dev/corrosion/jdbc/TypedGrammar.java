package dev.corrosion.jdbc;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Draws SQL with decimals and times by the rules of {@code typed-sql/grammar.txt}, which explains their form. */
final class TypedGrammar {

    private static final Pattern HOLE = Pattern.compile("\\{([a-z.]+)(?::([a-z+]+))?}");

    /** Only these rules count for the depth, so that the leaves vary too. */
    private static final Pattern NESTING = Pattern.compile("p|n|at|wall|due|opens|if|source");

    /** Drawn SQL, whose parts stand between its texts. */
    record Phrase(String rule, String scope, List<String> texts, List<Phrase> parts) {

        String sql() {
            StringBuilder sql = new StringBuilder(texts.get(0));
            for (int i = 0; i < parts.size(); i++) {
                sql.append(parts.get(i).sql()).append(texts.get(i + 1));
            }
            return sql.toString();
        }

        private Stream<Phrase> descendants() {
            return parts.stream().flatMap(part -> Stream.concat(Stream.of(part), part.descendants()));
        }

        private Phrase with(int index, Phrase part) {
            List<Phrase> changed = new ArrayList<>(parts);
            changed.set(index, part);
            return new Phrase(rule, scope, texts, changed);
        }
    }

    private final Map<String, List<String>> rules = new HashMap<>();
    private final Random random;

    TypedGrammar(List<String> lines, Random random) {
        this.random = random;
        lines.stream().filter(line -> !line.isBlank() && !line.startsWith("#")).forEach(this::add);
    }

    void add(String line) {
        String[] sides = line.split(":", 2);
        String[] names = (sides[0] + ">").split(">", -1);
        for (String name : names[0].split(",", -1)) {
            Stream.of(sides[1].replace("$", name).split("(?<!\\|)\\|(?!\\|)", -1))
                    .map(String::strip)
                    .forEach(rules.computeIfAbsent(name + names[1], key -> new ArrayList<>())::add);
        }
    }

    Phrase statement() {
        return draw("statement", "", 1 + random.nextInt(3), random);
    }

    /** Returns SQL without parameters, as a schema needs it. */
    String constant(String rule) {
        return Stream.generate(() -> draw(rule, "", 1, random).sql())
                .filter(sql -> !sql.contains("?"))
                .findFirst()
                .orElseThrow();
    }

    String row() {
        return draw("row", "", 1, random).sql();
    }

    private Phrase draw(String rule, String scope, int depth, Random chance) {
        List<String> alternatives = Objects.requireNonNull(rules.get(rule), rule);
        boolean nests = NESTING.matcher(rule).matches();
        String chosen = alternatives.get(depth < (nests ? 1 : 0) ? 0 : chance.nextInt(alternatives.size()));
        String[] tables = scope.split("\\+", -1);
        String text = Pattern.compile("@").matcher(chosen).replaceAll(at -> tables[chance.nextInt(tables.length)]);
        List<Phrase> parts = new ArrayList<>();
        for (Matcher hole = HOLE.matcher(text); hole.find(); ) {
            String inner = Objects.requireNonNullElse(hole.group(2), scope);
            parts.add(draw(hole.group(1), inner, nests ? depth - 1 : depth, chance));
        }
        return new Phrase(rule, scope, List.of(HOLE.split(text, -1)), parts);
    }

    /** Returns shorter phrases that may show the same fault. */
    Stream<Phrase> simpler(Phrase phrase) {
        Stream<Phrase> whole = Stream.concat(
                Stream.of(draw(phrase.rule, phrase.scope, -1, new Random(0))),
                phrase.descendants().filter(part -> part.rule.equals(phrase.rule) && part.scope.equals(phrase.scope)));
        return Stream.concat(
                whole.filter(other -> other.sql().length() < phrase.sql().length()),
                IntStream.range(0, phrase.parts.size()).boxed().flatMap(i -> simpler(phrase.parts.get(i))
                        .map(part -> phrase.with(i, part))));
    }
}
