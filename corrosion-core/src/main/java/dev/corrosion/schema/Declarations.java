package dev.corrosion.schema;

import dev.corrosion.CorrosionOptions.SchemaSource;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Merges declarations: removes those that others replace, for example in tests, and exact repetitions. Two different
 * declarations with the same name remain and are rejected later.
 */
final class Declarations {

    private static final NodeLog log = new NodeLog(Declarations.class);

    private final List<SchemaStatement> statements;
    private final Set<SchemaStatement> leftOut = new HashSet<>();

    private Declarations(List<SchemaStatement> statements) {
        this.statements = statements;
    }

    /** Returns the declarations that remain. */
    static List<SchemaStatement> merge(List<SchemaStatement> statements) {
        Declarations declarations = new Declarations(statements);
        declarations.leaveOutReplaced();
        declarations.leaveOutRepeated();
        return statements.stream()
                .filter(statement -> !declarations.leftOut.contains(statement))
                .toList();
    }

    /**
     * Removes replaced tables with the indexes, views and triggers that use them, since their columns may be missing in
     * the replacement.
     */
    private void leaveOutReplaced() {
        Set<String> replaced = new HashSet<>();
        for (SchemaStatement one : statements) {
            for (SchemaStatement other : statements) {
                if (replaces(one.source(), other.source()) && key(one).equals(key(other)) && leftOut.add(other)) {
                    replaced.add(name(other));
                    log.debug(
                            "Using the {} {} from {} instead of {}",
                            one.creates(),
                            one.name(),
                            one.location(null),
                            other.location(null));
                }
            }
        }
        boolean more = !replaced.isEmpty();
        while (more) {
            more = false;
            for (SchemaStatement statement : statements) {
                if (!statement.creates().equals("table")
                        && isReplaceable(statement.source())
                        && statement.tokens().stream().anyMatch(token -> replaced.contains(lower(token)))
                        && leftOut.add(statement)) {
                    replaced.add(name(statement));
                    more = true;
                }
            }
        }
    }

    private static boolean replaces(SchemaSource one, SchemaSource other) {
        return one.replaces().contains(other.name()) && !one.equals(other);
    }

    private boolean isReplaceable(SchemaSource source) {
        return statements.stream().anyMatch(statement -> replaces(statement.source(), source));
    }

    private void leaveOutRepeated() {
        Map<String, SchemaStatement> first = new HashMap<>();
        for (SchemaStatement statement : statements) {
            if (!leftOut.contains(statement)) {
                SchemaStatement earlier = first.putIfAbsent(key(statement), statement);
                if (earlier != null
                        && !earlier.source().equals(statement.source())
                        && words(earlier).equals(words(statement))) {
                    leftOut.add(statement);
                }
            }
        }
    }

    /** Triggers have a separate namespace. */
    private static String key(SchemaStatement statement) {
        return (statement.creates().equals("trigger") ? "trigger " : "") + name(statement);
    }

    private static String name(SchemaStatement statement) {
        return SqlNames.lower(Objects.requireNonNullElse(statement.name(), ""));
    }

    private static List<String> words(SchemaStatement statement) {
        return Stream.concat(
                        statement.tokens().stream().map(SqlToken::text), TableAnnotations.texts(statement).stream())
                .toList();
    }

    private static String lower(SqlToken token) {
        return token.kind() == SqlToken.Kind.LITERAL ? "" : SqlNames.lower(token.name());
    }
}
