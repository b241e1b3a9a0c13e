package dev.corrosion.postgres.sql;

import static dev.corrosion.postgres.type.PgType.FLOAT4;
import static dev.corrosion.postgres.type.PgType.FLOAT8;
import static dev.corrosion.postgres.type.PgType.INTERVAL;

import dev.corrosion.postgres.sql.Token.Kind;
import dev.corrosion.postgres.sql.routines.Errors;
import dev.corrosion.postgres.type.PgException;
import dev.corrosion.postgres.type.PgType;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Type in a statement.
 *
 * @param type the type
 * @param name its name as written, in lower case
 * @param length length or precision, or -1
 * @param scale digits after the point, or -1
 */
record TypeName(PgType type, String name, int length, int scale) {

    /** Types that are names of objects of the catalogue. */
    private static final Set<String> NAMES = Set.of(
            "regclass",
            "regtype",
            "regproc",
            "regprocedure",
            "regnamespace",
            "regrole",
            "regoper",
            "regoperator",
            "regconfig");

    static TypeName of(PgType type) {
        return new TypeName(type, type.shortName(), -1, -1);
    }

    /** Returns the name of a result that is only a cast to this type. */
    String label() {
        return Objects.requireNonNullElse(type.element(), type).shortName();
    }

    /** The fields in {@code INTERVAL '1' DAY} change the meaning of the text. */
    static void refuseFields(PgType type, TokenReader tokens) {
        Errors.refuse(
                type == INTERVAL && tokens.atAny("year", "month", "day", "hour", "minute", "second"),
                "a unit after an interval",
                "write it in the text, as in interval '1 day'");
    }

    boolean isObjectName() {
        return NAMES.contains(name);
    }

    static TypeName read(TokenReader tokens) {
        if (tokens.peek(1).is(".") && (tokens.at("pg_catalog") || tokens.at("public"))) {
            tokens.next();
            tokens.next();
        }
        boolean quoted = tokens.peek().kind() == Kind.QUOTED;
        String word = tokens.name();
        String name = quoted && word.equals("char") ? "\"char\"" : quoted ? word : words(word, tokens);
        int length = -1;
        int scale = -1;
        if (tokens.accept("(")) {
            length = number(tokens);
            scale = tokens.accept(",") ? number(tokens) : scale;
            tokens.expect(")");
        }
        if (name.equals("time") || name.equals("timestamp")) {
            name = zone(name, tokens);
        }
        boolean array = tokens.accept("array");
        while (tokens.accept("[")) {
            array = true;
            if (!tokens.at("]")) {
                number(tokens);
            }
            tokens.expect("]");
        }
        PgType type = find(name);
        if (type != null && array) {
            type = type.array();
        }
        if (type == null) {
            throw new PgException(
                    "42704", "type \"" + name + (array ? "[]" : "") + "\" does not exist or is not supported");
        }
        refuseFields(type, tokens);
        if (name.equals("float") && length > 0 && !array) {
            return of(length <= 24 ? FLOAT4 : FLOAT8);
        }
        return new TypeName(type, name, length < 0 && name.equals("bpchar") && !word.equals(name) ? 1 : length, scale);
    }

    private static @Nullable PgType find(String name) {
        PgType type = PgType.named(name);
        return type == null && NAMES.contains(name) ? PgType.REGCLASS : type;
    }

    private static String words(String first, TokenReader tokens) {
        return switch (first) {
            case "double" -> {
                tokens.expect("precision");
                yield "float8";
            }
            case "national" -> words(tokens.name(), tokens);
            case "character", "char", "nchar" -> tokens.accept("varying") ? "varchar" : "bpchar";
            case "dec" -> "numeric";
            default -> first;
        };
    }

    private static String zone(String name, TokenReader tokens) {
        if (tokens.accept("with", "time", "zone")) {
            return name + "tz";
        }
        tokens.accept("without", "time", "zone");
        return name;
    }

    private static int number(TokenReader tokens) {
        Token token = tokens.peek();
        if (token.kind() != Kind.NUMBER || !token.text().matches("\\d{1,8}")) {
            throw tokens.unexpected();
        }
        return Integer.parseInt(tokens.next().text());
    }

    /** Returns whether a text follows the next name, as in {@code DATE '2026-03-01'}. */
    static boolean isBeforeLiteral(TokenReader tokens) {
        Token name = tokens.peek();
        if (name.kind() != Kind.WORD) {
            return false;
        }
        if (name.is("timestamp") || name.is("time")) {
            return tokens.peek(1).kind() == Kind.TEXT
                    || tokens.peek(1).is("with")
                    || tokens.peek(1).is("without")
                    || tokens.peek(1).is("(");
        }
        return (name.is("double") && tokens.peek(2).kind() == Kind.TEXT)
                || (tokens.peek(1).kind() == Kind.TEXT && find(name.text()) != null);
    }
}
