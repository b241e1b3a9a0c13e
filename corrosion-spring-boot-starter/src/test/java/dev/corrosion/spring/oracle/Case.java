package dev.corrosion.spring.oracle;

import dev.corrosion.spring.oracle.Verdicts.Rule;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.core.io.ClassPathResource;

/**
 * A statement of hql.txt or sql.txt. The head of hql.txt explains the format.
 *
 * @param forReference the statement that the reference runs; normally the same
 * @param quick whether it is also compared with H2
 */
record Case(String statement, String forReference, Rule rule, boolean quick) {

    private static final Pattern RULE = Pattern.compile("!(\\w+)(?: \"(.*?)\")?(?:: (.*))?");
    private static final Pattern CHOICE = Pattern.compile("\\$([a-z]+)");

    static List<Case> read(String file) throws IOException {
        List<Case> cases = new ArrayList<>();
        Map<String, List<String>> choices = new HashMap<>();
        Rule rule = Rule.SAME;
        for (String name : List.of("choices.txt", file)) {
            for (String line : new ClassPathResource(name, Case.class)
                    .getContentAsString(StandardCharsets.UTF_8)
                    .lines()
                    .toList()) {
                Matcher ruled = RULE.matcher(line);
                if (line.isBlank()) {
                    rule = Rule.SAME;
                } else if (ruled.matches()) {
                    rule = new Rule(
                            ruled.group(1),
                            ruled.group(2) == null ? "" : ruled.group(2),
                            ruled.group(3) == null ? "" : ruled.group(3));
                } else if (line.matches("\\w+ := .*")) {
                    String[] sides = line.split(" := ", 2);
                    List<String> all = new ArrayList<>();
                    List.of(sides[1].split(" \\| ")).forEach(one -> all.addAll(expand(one, choices)));
                    choices.put(sides[0], all);
                } else if (!line.startsWith("#")) {
                    for (String one : expand(line.replaceFirst("^\\* ", ""), choices)) {
                        String[] both = one.split(" <=> ", 2);
                        cases.add(new Case(both[0], both[both.length - 1], rule, line.startsWith("* ")));
                    }
                }
            }
        }
        return cases;
    }

    private static List<String> expand(String line, Map<String, List<String>> choices) {
        Matcher choice = CHOICE.matcher(line);
        if (!choice.find()) {
            return List.of(line);
        }
        return choices.getOrDefault(choice.group(1), List.of("unknown choice " + choice.group(1))).stream()
                .flatMap(one -> expand(
                        line.replaceAll("\\$" + choice.group(1) + "(?![a-z])", Matcher.quoteReplacement(one)), choices)
                        .stream())
                .toList();
    }

    /** Completes an expression or a condition to a query of the table. */
    static String whole(String statement, String table) {
        if (statement.matches("(select|with|update|insert|delete|\\(select) .*")) {
            return statement;
        }
        String[] parts = (" " + statement).split(" where ", 2);
        boolean filtered = parts.length == 2
                && parts[0].chars().map(c -> c == '(' ? 1 : c == ')' ? -1 : 0).sum() == 0;
        String selected = filtered ? parts[0] : " " + statement;
        return "select t.id" + (selected.isEmpty() ? "" : "," + selected) + " from " + table + " t"
                + (filtered ? " where " + parts[1] : "") + " order by t.id";
    }

    static boolean writes(String statement) {
        return statement.matches("(update|insert|delete) .*");
    }
}
