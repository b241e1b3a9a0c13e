package dev.corrosion.docs;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Generator of the page of all properties. Its template is the page itself, with names of properties in place of their
 * tables: a line {@code corrosion.cluster.id} becomes the row of that property, a line {@code corrosion.cluster.*} the rows of
 * all properties below it that no other line names.
 */
final class PropertiesPage {

    private static final Pattern NAME = Pattern.compile("[a-z0-9-]+(\\.[a-z0-9-]+)+(\\.\\*)?");
    private static final Pattern AGENT_DEFAULT = Pattern.compile("\\| (`[^`]+`) \\| ([^|]+) \\|");
    private static final String ALL = ".*";

    private final TreeMap<String, ConfigurationProperty> unlisted = new TreeMap<>();

    private PropertiesPage(List<ConfigurationProperty> properties) {
        properties.forEach(property -> unlisted.merge(property.name(), property, ConfigurationProperty::clearer));
    }

    /** @throws IllegalArgumentException if the template names a property that does not exist, or leaves one out */
    static String render(List<String> template, List<ConfigurationProperty> properties) {
        PropertiesPage page = new PropertiesPage(properties);
        Set<String> named = template.stream()
                .filter(line -> isName(line) && !line.endsWith(ALL))
                .collect(Collectors.toSet());
        List<String> lines = new ArrayList<>();
        boolean inTable = false;
        for (String line : template) {
            if (isName(line) && !inTable) {
                lines.add("| property | default | description |");
                lines.add("| --- | --- | --- |");
            }
            inTable = isName(line);
            lines.addAll(inTable ? page.rows(line, named) : List.of(line));
        }
        if (!page.unlisted.isEmpty()) {
            throw new IllegalArgumentException("the template lacks " + page.unlisted.keySet());
        }
        return String.join("\n", lines) + "\n";
    }

    /** Adds to the defaults those of an agent, which its page has in a table. */
    static String withAgentDefaults(String page, String agentPage) {
        String table = agentPage
                .split("\\| property \\| default in an agent \\|", -1)[1]
                .split("\n\n", -1)[0];
        String result = page;
        for (MatchResult row : AGENT_DEFAULT.matcher(table).results().toList()) {
            Matcher cell = Pattern.compile("(?m)^\\| " + Pattern.quote(row.group(1)) + " \\|([^|]*) \\|")
                    .matcher(result);
            if (!cell.find()) {
                throw new IllegalArgumentException("agent.md names " + row.group(1) + ", which does not exist");
            }
            String added = (cell.group(1).isEmpty() ? " none" : "") + "; in an agent " + row.group(2);
            result = result.substring(0, cell.end(1)) + added + result.substring(cell.end(1));
        }
        return result;
    }

    private static boolean isName(String line) {
        return NAME.matcher(line).matches();
    }

    private List<String> rows(String line, Set<String> named) {
        String prefix = line.substring(0, line.length() - 1);
        List<ConfigurationProperty> matching = unlisted.values().stream()
                .filter(property -> line.endsWith(ALL)
                        ? property.name().startsWith(prefix) && !named.contains(property.name())
                        : property.name().equals(line))
                .toList();
        if (matching.isEmpty()) {
            throw new IllegalArgumentException(
                    "the template names " + line + ", which does not exist or is listed twice");
        }
        matching.forEach(property -> unlisted.remove(property.name()));
        return matching.stream().map(ConfigurationProperty::row).toList();
    }
}
