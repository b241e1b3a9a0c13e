package dev.corrosion.postgres.oracle;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Generates statements by the rules of grammar.txt, which explains their form. */
final class Grammar {

    static final List<String> TYPES = List.of(
            "int",
            "float",
            "numeric",
            "text",
            "date",
            "time",
            "timestamp",
            "timestamptz",
            "bool",
            "uuid",
            "jsonb",
            "bytea");

    private static final Map<String, List<String>> VARIABLES =
            Map.of("T", TYPES, "X", TYPES, "O", TYPES.subList(0, 8), "N", TYPES.subList(0, 3));
    private static final Pattern LINE = Pattern.compile("([\\w.]+)(?:\\*(\\d+))?([!?]?):(.*)");
    private static final Pattern HOLE = Pattern.compile("\\{([A-Za-z]+)([a-z.]*)(?:@([a-z]*))?}");

    private record Rule(String text, boolean leaf, boolean fallible, boolean lazy) {}

    private final Map<String, List<Rule>> rules = new HashMap<>();
    private final Random random;

    Grammar(List<String> lines, Random random) {
        this.random = random;
        for (String line : lines) {
            Matcher rule = LINE.matcher(line);
            if (!rule.matches()) {
                throw new IllegalArgumentException("not a rule: " + line);
            }
            String name = rule.group(1);
            int weight = rule.group(2) == null ? 1 : Integer.parseInt(rule.group(2));
            for (String kind : VARIABLES.getOrDefault(name, List.of(name))) {
                for (String text : rule.group(4).replace("{" + name, "{" + kind).split("¦", -1)) {
                    Rule alternative = new Rule(
                            text.strip(),
                            !HOLE.matcher(text).find() && !text.contains("SELECT"),
                            rule.group(3).equals("!"),
                            rule.group(3).equals("?"));
                    rules.computeIfAbsent(kind, key -> new ArrayList<>())
                            .addAll(Collections.nCopies(weight, alternative));
                }
            }
        }
    }

    Phrase statement() {
        return generate("statement", "a", 1 + random.nextInt(3), true);
    }

    private Phrase generate(String kind, String scope, int depth, boolean mayFail) {
        boolean value = TYPES.contains(kind);
        Rule rule = pick(Objects.requireNonNull(rules.get(kind), kind).stream()
                .filter(it -> !value || it.leaf == (depth <= 0))
                .filter(it -> mayFail || !it.fallible)
                .filter(it -> !scope.isEmpty() || !it.text.contains("@."))
                .filter(it -> !scope.equals("c") || !it.text.contains(" t c "))
                .toList());
        String text = scope.isEmpty()
                ? rule.text
                : rule.text.replace("@.", scope.charAt(random.nextInt(scope.length())) + ".");
        Map<String, String> types = new HashMap<>();
        List<Phrase> parts = new ArrayList<>();
        Matcher hole = HOLE.matcher(text);
        while (hole.find()) {
            String name = types.computeIfAbsent(hole.group(1), key -> pick(VARIABLES.getOrDefault(key, List.of(key))));
            int rest = value
                    ? depth - 1 - random.nextInt(2)
                    : kind.equals("query") || kind.equals("write") ? depth - 1 : depth;
            parts.add(generate(
                    name + hole.group(2),
                    Objects.requireNonNullElse(hole.group(3), scope),
                    rest,
                    mayFail && !rule.lazy));
        }
        return new Phrase(kind, scope, List.of(HOLE.split(text, -1)), parts);
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
