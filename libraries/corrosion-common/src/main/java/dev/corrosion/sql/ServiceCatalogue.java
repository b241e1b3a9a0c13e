package dev.corrosion.sql;

import dev.corrosion.Statement;
import java.util.List;
import java.util.regex.Pattern;

/** Recognizes changes of the service catalogue, which must not wait behind others. */
public final class ServiceCatalogue {

    private static final List<String> TABLES = List.of("services", "checks", "machines");

    private static final Pattern WRITE = Pattern.compile(
            "\\s*+(?:INSERT\\s++INTO|UPDATE|DELETE\\s++FROM)\\s++(?:" + String.join("|", TABLES) + ")\\b",
            Pattern.CASE_INSENSITIVE);

    private ServiceCatalogue() {}

    public static boolean contains(String table) {
        return TABLES.contains(table);
    }

    /** Returns whether all statements write to the catalogue, in the plain forms that discovery uses. Not for access control. */
    public static boolean isWrittenBy(List<Statement> statements) {
        for (Statement statement : statements) {
            if (!WRITE.matcher(statement.sql()).lookingAt()) {
                return false;
            }
        }
        return true;
    }
}
