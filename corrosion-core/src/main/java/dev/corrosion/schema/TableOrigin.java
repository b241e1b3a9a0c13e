package dev.corrosion.schema;

import dev.corrosion.CorrosionOptions.SchemaSource;
import dev.corrosion.protocol.TableDeclaration;
import dev.corrosion.sql.SqlNames;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Who declares a table. A library names its tables in a line of its schema, such as {@code -- corrosion:priority a b}, which
 * changes no statement. Peers learn it as a suffix of the application's name, which nodes of all versions pass on.
 */
public enum TableOrigin {
    APPLICATION(""),

    /** A library, of which applications have different versions. */
    LIBRARY(" [corrosion:library]"),

    /** A library whose changes must not wait behind others. */
    PRIORITY(" [corrosion:priority]");

    private static final Pattern LINE = Pattern.compile("(?m)^-- corrosion:(library|priority) (.+)$");

    private static final Pattern REWRITTEN = Pattern.compile("(?m)^-- corrosion:rewritten (.+)$");

    final String suffix;

    TableOrigin(String suffix) {
        this.suffix = suffix;
    }

    /** Returns the tables that libraries name, in lower case. */
    static Map<String, TableOrigin> read(List<SchemaSource> sources) {
        Map<String, TableOrigin> origins = new HashMap<>();
        sources.stream().flatMap(source -> LINE.matcher(source.sql()).results()).forEach(line -> {
            for (String table : line.group(2).split(" ", -1)) {
                origins.put(SqlNames.lower(table), line.group(1).equals("library") ? LIBRARY : PRIORITY);
            }
        });
        return origins;
    }

    /** Returns the tables whose rows their owners write again when they are missing, in lower case. */
    public static Set<String> rewritten(List<SchemaSource> sources) {
        return sources.stream()
                .flatMap(source -> REWRITTEN.matcher(source.sql()).results())
                .flatMap(line -> Stream.of(line.group(1).split(" ", -1)))
                .map(SqlNames::lower)
                .collect(Collectors.toSet());
    }

    static TableOrigin of(TableDeclaration declaration) {
        String name = declaration.application();
        return name.endsWith(PRIORITY.suffix) ? PRIORITY : name.endsWith(LIBRARY.suffix) ? LIBRARY : APPLICATION;
    }

    /** Returns the declaring application for a message. */
    static String nameOf(TableDeclaration declaration) {
        String application = application(declaration);
        return application.isEmpty() ? "an agent or application without a name" : "application " + application;
    }

    /** Returns the name of the declaring application without the suffix; empty if it has none. */
    public static String application(TableDeclaration declaration) {
        String name = declaration.application();
        return name.substring(0, name.length() - of(declaration).suffix.length());
    }
}
