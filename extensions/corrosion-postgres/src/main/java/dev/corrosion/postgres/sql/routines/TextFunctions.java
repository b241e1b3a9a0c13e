package dev.corrosion.postgres.sql.routines;

import static dev.corrosion.postgres.type.PgType.TEXT;

import dev.corrosion.memory.HeapMeter;
import dev.corrosion.postgres.catalog.Identifiers;
import dev.corrosion.postgres.sql.routines.Routine.Arguments;
import dev.corrosion.postgres.type.PgException;
import dev.corrosion.sql.SqlNames;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Operators and functions of texts and bytes. */
public final class TextFunctions {
    private TextFunctions() {}

    static void addTo(Routines table) {
        Routines t = table.of(TEXT);
        t.sql("||(T,T) T", "(#1||#2)");
        t.sql("~~(T,T) bool", "(#1 GLOB #2)");
        t.sql("~~*(T,T) bool", "(lower(#1) GLOB lower(#2))");
        t.java("$glob(T,T) T", a -> glob(a.text(0), a.text(1)));
        t.sql("lower(T) T", "lower(#1)");
        t.sql("upper(T) T", "upper(#1)");
        t.sql("length char_length character_length(T) int4", "length(#1)");
        t.sql("strpos position(T,T) int4", "instr(#1,#2)");
        t.sql("starts_with(T,T) bool", "(instr(#1,#2)=1)");
        for (String side : List.of("b", "l", "r")) {
            t.sql(side + "trim(T) T", side.replace("b", "") + "trim(#1)");
            t.sql(side + "trim(T,T) T", side.replace("b", "") + "trim(#1,#2)");
        }
        t.java("replace(T,T,T) T", a -> join(split(a.text(0), a.text(1)), a.text(2)));
        t.java(
                "repeat(T,int4) T",
                a -> Values.sized(a.text(0).length() * a.whole(1)) == 0
                        ? ""
                        : a.text(0).repeat((int) a.whole(1)));
        t.java("left(T,int4) T", a -> slice(a.text(0), 0, a.whole(1) + (a.whole(1) < 0 ? length(a.text(0)) : 0)));
        t.java(
                "right(T,int4) T",
                a -> slice(a.text(0), (a.whole(1) < 0 ? 0 : length(a.text(0))) - a.whole(1), Long.MAX_VALUE));
        t.java("substring(T,T) T", a -> {
            throw Errors.unsupported("substring with a pattern", "use a position");
        });
        for (String more : List.of("", ",int4")) {
            t.java("substr substring(T,int4" + more + ") T", a -> substring(a.text(0), a));
            t.java("substr substring(bytea,int4" + more + ") bytea", a -> substring(latin(a, 0), a)
                    .getBytes(StandardCharsets.ISO_8859_1));
        }
        for (String more : List.of("", ",T")) {
            t.java("lpad(T,int4" + more + ") T", a -> padding(a) + slice(a.text(0), 0, a.whole(1)));
            t.java("rpad(T,int4" + more + ") T", a -> slice(a.text(0), 0, a.whole(1)) + padding(a));
        }
        t.java("split_part(T,T,int4) T", a -> {
            Errors.require(a.whole(2) != 0, "22023", "fields are numbered from 1, or backwards from -1");
            List<String> parts = split(a.text(0), a.text(1));
            return Objects.requireNonNullElse(
                    ArrayFunctions.at(parts, a.whole(2) + (a.whole(2) < 0 ? parts.size() : -1)), "");
        });
        t.java("concat(T...) T?", a -> join(a.all(), ""));
        t.java(
                "concat_ws(T,T...) T?",
                a -> a.find(0) == null ? null : join(a.all().subList(1, a.size()), a.text(0)));
        t.java("format(T...) T?", a -> a.find(0) == null ? null : format(a));
        t.java("quote_literal(T) T", a -> literal(a.text(0)));
        t.sql("getdatabaseencoding() name", "'UTF8'");
        codes(table);
    }

    private static void codes(Routines t) {
        t.java("ascii(text) int4", a -> a.text(0).codePoints().findFirst().orElse(0));
        t.java("chr(int4) text", a -> {
            int code = (int) a.whole(0);
            Errors.require(
                    code > 0 && Character.isValidCodePoint(code) && Character.getType(code) != Character.SURROGATE,
                    "54000",
                    "there is no character " + code);
            return Character.toString(code);
        });
        t.java("to_hex(int4) text", a -> Integer.toHexString((int) a.whole(0)));
        t.java("to_hex(int8) text", a -> Long.toHexString(a.whole(0)));
        t.sql("octet_length(text) int4", "octet_length(#1)");
        t.sql("length octet_length(bytea) int4", "octet_length(#1)");
        t.sql("bit_length(text) int4", "(8*octet_length(#1))");
        t.sql("bit_length(bytea) int4", "(8*octet_length(#1))");
        t.sql("||(bytea,bytea) bytea", "CAST(#1||#2 AS BLOB)");
        t.java("encode(bytea,text) text", a -> hex(a).formatHex((byte[]) a.get(0)));
        t.java("decode(text,text) bytea", a -> {
            try {
                return hex(a).parseHex(a.text(0));
            } catch (IllegalArgumentException e) {
                throw new PgException("22023", "the text must consist of pairs of hexadecimal digits");
            }
        });
    }

    private static HexFormat hex(Arguments a) {
        Errors.refuse(!a.text(1).equalsIgnoreCase("hex"), "this encoding", "use 'hex'");
        return HexFormat.of();
    }

    private static String latin(Arguments a, int index) {
        return new String((byte[]) a.get(index), StandardCharsets.ISO_8859_1);
    }

    private static int length(String text) {
        return text.codePointCount(0, text.length());
    }

    /** Returns the characters between two positions from 0, as far as there are any. */
    static String slice(String text, long from, long to) {
        long start = Math.max(from, 0);
        long end = Math.min(to, length(text));
        return start >= end
                ? ""
                : text.substring(text.offsetByCodePoints(0, (int) start), text.offsetByCodePoints(0, (int) end));
    }

    private static String substring(String text, Arguments a) {
        Errors.require(a.size() == 2 || a.whole(2) >= 0, "22011", "the length of a substring must not be negative");
        return slice(text, a.whole(1) - 1, a.size() == 2 ? Long.MAX_VALUE : a.whole(1) - 1 + a.whole(2));
    }

    private static String padding(Arguments a) {
        String fill = a.size() == 2 ? " " : a.text(2);
        int missing = Values.sized(a.whole(1) - length(a.text(0)));
        return fill.isEmpty() ? "" : slice(fill.repeat(missing / length(fill) + 1), 0, missing);
    }

    static List<String> split(String text, String separator) {
        List<String> parts = new ArrayList<>();
        HeapMeter meter = new HeapMeter();
        int start = 0;
        for (int at = text.indexOf(separator); at >= 0 && !separator.isEmpty(); at = text.indexOf(separator, start)) {
            meter.allocated(Json.VALUE_BYTES);
            parts.add(text.substring(start, at));
            start = at + separator.length();
        }
        parts.add(text.substring(start));
        return parts;
    }

    /** Joins the parts that are not null. */
    static String join(List<?> parts, String separator) {
        Values.sized((long) parts.size() * separator.length());
        return parts.stream().filter(Objects::nonNull).map(String::valueOf).collect(Collectors.joining(separator));
    }

    private static String literal(String text) {
        return (text.contains("\\") ? "E" : "") + SqlNames.literal(text.replace("\\", "\\\\"));
    }

    private static String format(Arguments a) {
        int[] used = {0};
        return Pattern.compile("%.?").matcher(a.text(0)).replaceAll(found -> {
            String kind = found.group();
            Errors.refuse(!kind.matches("%[%sIL]"), kind + " in format", "use %s, %I, %L and %%");
            Object value = kind.equals("%%") ? "%" : a.find(++used[0]);
            Errors.require(used[0] < a.size(), "22023", "format has too few arguments");
            Errors.require(value != null || !kind.equals("%I"), "22004", "a name must not be null");
            String text = Objects.toString(value, "");
            return Matcher.quoteReplacement(
                    kind.equals("%I")
                            ? Identifiers.quote(text)
                            : !kind.equals("%L") ? text : value == null ? "NULL" : literal(text));
        });
    }

    /** Converts a pattern of LIKE to one of GLOB, since the LIKE of SQLite ignores case. */
    public static String glob(String like, String escape) {
        Errors.require(escape.length() <= 1, "22025", "the escape of LIKE must be one character");
        StringBuilder glob = new StringBuilder();
        for (int i = 0; i < like.length(); i++) {
            boolean escaped = escape.indexOf(like.charAt(i)) == 0;
            Errors.require(
                    !escaped || ++i < like.length(),
                    "22025",
                    "the LIKE pattern ends with an escape character: double it");
            char c = like.charAt(i);
            glob.append(
                    c == '%' && !escaped
                            ? "*"
                            : c == '_' && !escaped ? "?" : "*?[".indexOf(c) >= 0 ? "[" + c + ']' : String.valueOf(c));
        }
        return glob.toString();
    }
}
