package dev.corrosion.query;

import dev.corrosion.query.ChatSchema.Domain;
import dev.corrosion.query.ChatSchema.Relation;
import dev.corrosion.query.ChatSchema.Term;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;

/** Random transactions of a chat. Most are small, since a further change of a result can hide a missed one. */
final class ChatWrites {

    private final Random random;
    private final ChatSchema schema;

    ChatWrites(Random random, ChatSchema schema) {
        this.random = random;
        this.schema = schema;
    }

    List<String> firstRows() {
        List<String> inserts = new ArrayList<>();
        for (Relation table : ChatSchema.TABLES) {
            int rows = table.equals(ChatSchema.MESSAGES) ? 16 : 8;
            for (int i = 0; i < rows; i++) {
                inserts.add("INSERT OR IGNORE" + row(table, Map.of()));
            }
        }
        return inserts;
    }

    List<String> transaction() {
        String room = usual(Domain.ROOM);
        String user = usual(Domain.USER);
        Map<String, String> both = Map.of("room", room, "usr", user);
        String post = "REPLACE" + row(ChatSchema.MESSAGES, both);
        String join = "INSERT OR IGNORE" + row(ChatSchema.MEMBERS, both);
        String leave = "DELETE FROM members WHERE room = " + room + " AND usr = " + user;
        return switch (random.nextInt(20)) {
            case 0, 1 -> List.of(join, post);
            case 2 -> List.of(post, leave);
            case 3 -> random.nextBoolean() ? List.of(join, post, leave) : List.of(leave, post, join);
            case 4, 12 -> inSeveralTables("DELETE FROM ", " WHERE room = " + room);
            case 5 ->
                inSeveralTables("UPDATE OR IGNORE ", " SET room = " + usual(Domain.ROOM) + " WHERE room = " + room);
            case 6 ->
                List.of(leave, "DELETE FROM messages WHERE usr = " + user, "DELETE FROM users WHERE usr = " + user);
            case 7, 8, 13, 14 ->
                ChatSchema.TABLES.stream()
                        .map(table -> "INSERT OR IGNORE" + row(table, both))
                        .toList();
            case 9 -> {
                String where = " WHERE id = " + usual(Domain.MESSAGE);
                yield List.of("UPDATE messages SET room = " + room + where, update(ChatSchema.MESSAGES) + where);
            }
            case 10, 11 -> List.of(statement(), statement(), statement());
            default -> List.of(statement());
        };
    }

    /** Returns a statement that changes all rows of a table. */
    String everywhere() {
        return update(table());
    }

    private List<String> inSeveralTables(String before, String after) {
        List<Relation> tables = new ArrayList<>(ChatSchema.TABLES);
        Collections.shuffle(tables, random);
        return tables.subList(0, 2 + random.nextInt(3)).stream()
                .map(table -> before + table.sql() + after)
                .toList();
    }

    private String statement() {
        Relation table = table();
        return switch (random.nextInt(12)) {
            case 0 -> "INSERT" + row(table, Map.of()); // a conflict rolls back the transaction
            case 1, 2 -> "REPLACE" + row(table, Map.of());
            case 3, 4 -> "INSERT" + row(table, Map.of()) + " ON CONFLICT DO UPDATE SET " + assignment(table);
            case 5 -> "DELETE FROM " + table.sql() + where(table);
            case 6, 7 -> {
                Term key = table.columns().get(random.nextInt(table.keys()));
                yield "UPDATE OR " + (random.nextBoolean() ? "REPLACE " : "IGNORE ") + table.sql() + " SET " + key.sql()
                        + " = " + usual(key.domain()) + whereKey(table);
            }
            default -> update(table) + where(table);
        };
    }

    private Relation table() {
        return random.nextInt(4) == 0
                ? ChatSchema.MESSAGES
                : ChatSchema.TABLES.get(random.nextInt(ChatSchema.TABLES.size()));
    }

    private String update(Relation table) {
        return "UPDATE " + table.sql() + " SET " + assignment(table)
                + (random.nextInt(4) == 0 ? ", " + assignment(table) : "");
    }

    private String assignment(Relation table) {
        List<Term> columns = written(table);
        Term column = columns.get(random.nextInt(table.keys(), columns.size()));
        return column.sql() + " = " + value(table, column);
    }

    private String where(Relation table) {
        Term column = table.columns().get(random.nextInt(table.columns().size()));
        return random.nextInt(4) == 0 ? " WHERE " + column.sql() + " IS " + value(table, column) : whereKey(table);
    }

    private String whereKey(Relation table) {
        return table.columns().subList(0, table.keys()).stream()
                .map(column -> column.sql() + " = " + usual(column.domain()))
                .collect(Collectors.joining(" AND ", " WHERE ", ""));
    }

    private String row(Relation table, Map<String, String> given) {
        return written(table).stream()
                .map(column -> given.getOrDefault(column.sql(), value(table, column)))
                .collect(Collectors.joining(", ", " INTO " + table.sql() + " VALUES (", ")"));
    }

    private static List<Term> written(Relation table) {
        return table.columns().stream()
                .filter(column -> !column.sql().equals(ChatSchema.GENERATED))
                .toList();
    }

    private String value(Relation table, Term column) {
        Object value = schema.value(column.domain());
        boolean key = table.key().contains(column.sql());
        if (key && value instanceof String text) {
            // SQLite's automatic index on a table without rowids loses rows whose keys are equal under the
            // collation of a join, so the result would depend on the plan.
            return ChatSchema.literal(text.strip().toLowerCase(Locale.ROOT));
        }
        return key ? usual(column.domain()) : ChatSchema.literal(value);
    }

    private String usual(Domain domain) {
        return ChatSchema.literal(schema.usual(domain));
    }
}
