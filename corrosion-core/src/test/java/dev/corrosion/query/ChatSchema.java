package dev.corrosion.query;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Replicable tables of a chat, with random affinities, collations and indexes, and the few values of their columns.
 *
 * <p>Of values that differ but compare as equal, such as 1 and 1.0, {@code DISTINCT} or {@code max} return the one that
 * they meet first. Schemas with such values have no rowids, so that this order depends on the contents alone.
 */
final class ChatSchema {

    /** Meaning of a value. Most comparisons stay within one domain. */
    enum Domain {
        USER(4),
        ROOM(4),
        MESSAGE(12),
        NUMBER(3);

        final int size;

        Domain(int size) {
            this.size = size;
        }
    }

    /** Column, or any other expression. */
    record Term(String sql, Domain domain) {}

    /** Table, view or subquery. The first {@code keys} columns are the primary key. */
    record Relation(String sql, int keys, List<Term> columns) {

        List<String> names() {
            return columns.stream().map(Term::sql).toList();
        }

        List<String> key() {
            return names().subList(0, keys);
        }
    }

    static final String GENERATED = "topic";

    private static final Term USER = new Term("usr", Domain.USER);
    private static final Term ROOM = new Term("room", Domain.ROOM);

    static final Relation USERS = new Relation("users", 1, List.of(USER, ROOM, new Term("status", Domain.NUMBER)));
    static final Relation ROOMS = new Relation(
            "rooms",
            1,
            List.of(
                    ROOM,
                    new Term("owner", Domain.USER),
                    new Term("parent", Domain.ROOM),
                    new Term("kind", Domain.NUMBER)));
    static final Relation MEMBERS = new Relation("members", 2, List.of(ROOM, USER, new Term("role", Domain.NUMBER)));
    static final Relation MESSAGES = new Relation(
            "messages",
            1,
            List.of(
                    new Term("id", Domain.MESSAGE),
                    ROOM,
                    USER,
                    new Term("reply", Domain.MESSAGE),
                    new Term("kind", Domain.NUMBER),
                    new Term(GENERATED, Domain.ROOM)));
    static final List<Relation> TABLES = List.of(USERS, ROOMS, MEMBERS, MESSAGES);

    private final Random random;
    private final Map<Domain, String> types = new EnumMap<>(Domain.class);
    private final List<String> ddl = new ArrayList<>();

    /** Whether columns have collations, and other types than the rest of their domain. */
    final boolean mixed;

    private final String usualCollation;

    ChatSchema(Random random) {
        this.random = random;
        mixed = random.nextInt(5) < 3;
        usualCollation = mixed ? pick("", "", " COLLATE NOCASE") : "";
        types.put(Domain.USER, pick("INTEGER", "TEXT", "TEXT"));
        types.put(Domain.ROOM, pick("INTEGER", "TEXT", "TEXT"));
        TABLES.forEach(this::create);
    }

    List<String> ddl() {
        return ddl;
    }

    private void create(Relation table) {
        List<String> columns = new ArrayList<>();
        for (Term column : table.columns()) {
            columns.add(column.sql() + " " + definition(column, table.key().contains(column.sql())));
        }
        ddl.add("CREATE TABLE %s (%s, PRIMARY KEY (%s))%s"
                .formatted(
                        table.sql(),
                        String.join(", ", columns),
                        String.join(", ", table.key()),
                        mixed ? " WITHOUT ROWID" : pick("", "", " WITHOUT ROWID")));
        for (String column : table.names().subList(1, table.columns().size())) {
            if (random.nextInt(4) > 0) {
                ddl.add("CREATE INDEX %1$s_%2$s ON %1$s (%2$s)".formatted(table.sql(), column));
            }
        }
    }

    private String definition(Term column, boolean key) {
        String type = type(column.domain());
        if (mixed && random.nextInt(6) == 0) {
            type = key ? pick("INTEGER", "TEXT") : pick("INTEGER", "TEXT", "REAL", "NUMERIC", "BLOB", "");
        }
        if (key) {
            return type + " NOT NULL";
        }
        type += mixed && random.nextInt(6) == 0 ? pick("", " COLLATE NOCASE", " COLLATE RTRIM") : usualCollation;
        if (column.sql().equals(GENERATED)) {
            return type + pick(" AS (room)", " AS (iif(kind = 1, usr, room))") + pick(" VIRTUAL", " STORED");
        }
        return type;
    }

    private String type(Domain domain) {
        return types.getOrDefault(domain, "INTEGER");
    }

    /** Returns a value of the domain in its usual form. Half of the texts look like numbers. */
    Object usual(Domain domain) {
        long number = 1L + random.nextInt(domain.size);
        if (type(domain).equals("INTEGER")) {
            return number;
        }
        return number <= 2 ? String.valueOf(number) : number == 3 ? "a" : "b";
    }

    /** Returns a value that is sometimes NULL, or equal to a usual one only under some affinity or collation. */
    @Nullable Object value(Domain domain) {
        Object usual = usual(domain);
        if (random.nextInt(12) == 0) {
            return null;
        } else if (random.nextInt(mixed ? 4 : 12) > 0) {
            return usual;
        }
        String text = usual.toString();
        if (!Character.isDigit(text.charAt(0))) {
            return random.nextInt(4) == 0 ? text + " " : text.toUpperCase(Locale.ROOT);
        }
        return switch (random.nextInt(10)) {
            case 0, 1 -> text;
            case 2, 3 -> Long.valueOf(text);
            case 4, 5 -> Double.valueOf(text);
            case 6 -> pick("0" + text, text + ".0", text + " ");
            case 7, 8 -> 0L;
            default -> text.getBytes(StandardCharsets.UTF_8);
        };
    }

    static String literal(@Nullable Object value) {
        if (value instanceof byte[] bytes) {
            return "x'" + HexFormat.of().formatHex(bytes) + "'";
        }
        return value instanceof String ? "'" + value + "'" : String.valueOf(value);
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
