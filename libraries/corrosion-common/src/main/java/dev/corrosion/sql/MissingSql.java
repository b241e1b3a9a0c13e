package dev.corrosion.sql;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Tells what to write instead of the SQL of other databases that SQLite refuses. */
public final class MissingSql {

    public static final String CAST = "for x::type, write CAST(x AS type)";

    private static final String NEAR = "near \"(?:%s)\": syntax error";
    private static final String FUNCTION = "no such function: (?:%s)";

    /** @param reason matches the end of SQLite's message, or of the driver's */
    private record Remedy(Pattern reason, String text) {
        Remedy(String reason, String names, String text) {
            this(Pattern.compile(reason.replace("%s", names) + "(?=\\)?$)", Pattern.CASE_INSENSITIVE), text);
        }
    }

    private static final List<Remedy> REMEDIES = List.of(
            new Remedy(FUNCTION, "now|getdate|(?:clock|statement|transaction)_timestamp", "write current_timestamp"),
            new Remedy(
                    FUNCTION,
                    "year|month|day|hour|minute|date_(?:part|trunc|add|format)|date(?:add|diff)|age|to_(?:char|date|timestamp)",
                    "write strftime or unixepoch, or pass a time that Java has calculated"),
            new Remedy(FUNCTION, "least|greatest|bool_and|bool_or|every", "write min or max"),
            new Remedy(FUNCTION, "regexp\\w*", "write LIKE or GLOB, or filter the rows in Java"),
            new Remedy(
                    FUNCTION,
                    "(?!corrosion_|crsql_)\\w+",
                    "write it with the functions of SQLite, or select its arguments and calculate in Java"),
            new Remedy(NEAR, "ILIKE", "write lower(a) LIKE lower(b)"),
            new Remedy(
                    NEAR,
                    "'-?\\d[^\"]*'|INTERVAL",
                    "write a time as a parameter, and an INTERVAL as datetime(x, '-1 day')"),
            new Remedy(NEAR, "FROM", "if it is in EXTRACT, SUBSTRING or TRIM, write strftime, substr or trim(x, y)"),
            new Remedy(NEAR, "FETCH", "write LIMIT"),
            new Remedy(NEAR, "FOR", "write the query without FOR UPDATE, in a transaction that is not read-only"),
            new Remedy("unrecognized token: \"%s\"", ":", CAST),
            new Remedy("%s", "DISTINCT aggregates must have exactly one argument", "write DISTINCT in a subquery"));

    private MissingSql() {}

    static String withRemedy(String message) {
        for (Remedy remedy : REMEDIES) {
            Matcher reason = remedy.reason().matcher(message);
            if (reason.find()) {
                return reason.replaceFirst("$0; " + remedy.text());
            }
        }
        return message;
    }
}
