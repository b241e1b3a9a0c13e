package dev.corrosion.postgres.catalog;

import dev.corrosion.postgres.type.PgType;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Names of types with their lengths, as {@code format_type} returns them and casts have them. */
final class TypeNames {

    /** Length word at the begin of a value, which the modifiers of texts and numbers include. */
    private static final int HEADER = 4;

    private static final int PRECISION = 0x7ff;

    /** Types that only functions have. */
    private static final Map<Long, String> PSEUDO_TYPES =
            Map.of(2275L, "cstring", 2276L, "\"any\"", 2277L, "anyarray", 2281L, "internal", 2283L, "anyelement");

    private TypeNames() {}

    /** Returns the name in SQL with the length or precision; {@code ???} for an unknown type. */
    static String format(long oid, @Nullable Long modifier) {
        PgType type = PgType.of((int) oid);
        if (type.oid() != oid) {
            return oid == 0 ? "-" : PSEUDO_TYPES.getOrDefault(oid, "???");
        }
        PgType element = type.element();
        if (element != null) {
            return format(element.oid(), modifier) + "[]";
        }
        String name = type.typeName();
        if (modifier == null || modifier < 0) {
            return name;
        }
        int space = name.startsWith("time") ? name.indexOf(' ') : -1;
        String argument = argument(type, modifier);
        return space < 0 ? name + argument : name.substring(0, space) + argument + name.substring(space);
    }

    private static String argument(PgType type, long modifier) {
        return switch (type) {
            case BPCHAR, VARCHAR -> "(" + (modifier - HEADER) + ")";
            case NUMERIC -> "(" + ((modifier - HEADER) >> Short.SIZE) + "," + ((modifier - HEADER) & PRECISION) + ")";
            default -> "(" + modifier + ")";
        };
    }

    /**
     * Returns the modifier of a column: the length of texts or the precision of numbers; -1 if there is none.
     *
     * @param declared declared type, such as {@code VARCHAR(20)}
     */
    static int modifier(PgType type, String declared) {
        int open = declared.indexOf('(');
        int close = declared.indexOf(')', open);
        if (open < 0
                || close < 0
                || !List.of(PgType.VARCHAR, PgType.BPCHAR, PgType.NUMERIC).contains(type)) {
            return -1;
        }
        String[] numbers = declared.substring(open + 1, close).split(",", -1);
        int first = number(numbers[0]);
        if (first <= 0) {
            return -1;
        }
        return type == PgType.NUMERIC
                ? HEADER + ((first << Short.SIZE) | (numbers.length > 1 ? Math.max(number(numbers[1]), 0) : 0))
                : HEADER + first;
    }

    private static int number(String text) {
        return text.strip().matches("\\d{1,4}") ? Integer.parseInt(text.strip()) : -1;
    }

    /** Finds a type by a name such as {@code pg_catalog.int4}, {@code varchar(20)} or {@code integer[]}. */
    static @Nullable PgType find(String text) {
        String name = text.strip().replaceAll("\\s+", " ").replaceAll(" ?\\([0-9, ]*\\)", "");
        if (name.equals("\"char\"")) {
            return PgType.CHAR;
        }
        boolean array = name.endsWith("[]");
        List<String> path = Identifiers.parse(array ? name.substring(0, name.length() - 2) : name);
        return PgType.named(path.get(path.size() - 1) + (array ? "[]" : ""));
    }
}
