package dev.corrosion;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Restricts which members may write to some tables. All members may write to tables without a rule. Of several rules for
 * a table, one has to permit the member. Each node enforces its own rules: it accepts changes of such a table only
 * directly from members that may write to it, regardless of their author. All nodes should therefore have the same rules.
 *
 * <p>Certificates identify the members. With a secret, every node creates its own certificate, so rules prevent
 * mistakes but do not protect against anyone who has the secret.
 *
 * @param tables table names in any case; {@code *} matches any part of a name
 * @param nodes actor IDs in certificates
 * @param tags tags in certificates: {@code urn:corrosion:tag:NAME} among the subject alternative names
 */
public record WriteRule(List<String> tables, Set<ActorId> nodes, Set<String> tags) {

    /** Maximum number of rules. */
    public static final int MAX_RULES = 100;

    /** @throws IllegalArgumentException if there is no table, or a name is empty */
    public WriteRule {
        tables = List.copyOf(tables);
        nodes = Set.copyOf(nodes);
        tags = Set.copyOf(tags);
        new OptionCheck("corrosion.security.")
                .require(
                        !tables.isEmpty() && tables.stream().noneMatch(String::isBlank),
                        "write-rules",
                        tables,
                        "needs the names of tables in each rule, such as 'config' or '*'")
                .require(tags.stream().noneMatch(String::isBlank), "write-rules", tags, "must not have an empty tag");
        tables.forEach(table -> Placeholder.refuse(table, "corrosion.security.write-rules"));
        tags.forEach(tag -> Placeholder.refuse(tag, "corrosion.security.write-rules"));
    }

    /** Returns whether the rule applies to this table. */
    public boolean isAbout(String table) {
        return tables.stream().anyMatch(pattern -> matches(pattern, table));
    }

    private static boolean matches(String pattern, String table) {
        if (pattern.indexOf('*') < 0) {
            return pattern.equalsIgnoreCase(table);
        }
        String regex = Pattern.compile("\\*")
                .splitAsStream(pattern.toLowerCase(Locale.ROOT) + " ")
                .map(Pattern::quote)
                .collect(Collectors.joining(".*"));
        return (table.toLowerCase(Locale.ROOT) + " ").matches(regex);
    }
}
