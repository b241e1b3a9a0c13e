package dev.corrosion.delivery;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A {@link Note} about a one-time job: the claim of an instance, or the record that it has run the job. It never expires.
 *
 * @param id number of the note, which is negative
 * @param kind {@link Note#RUNS} or {@link Note#RAN}
 * @param version for a record, the version with the claim of its node. The writes of the job come after it
 * @param millis when it was written
 */
record RunRecord(long id, String kind, String name, JobOrigin origin, long version, long millis, Author author) {

    /**
     * The process that has written the note.
     *
     * @param node actor ID
     * @param started when the node was opened
     */
    record Author(String node, long started, String name, String address) {

        @Override
        public String toString() {
            return name + " (" + address + ")";
        }
    }

    static boolean isOne(Row note) {
        Object kind = note.get("sql");
        return note.getLong("query") < 0 && (Note.RUNS.equals(kind) || Note.RAN.equals(kind));
    }

    static RunRecord of(Row row) {
        Note note = Note.of(row);
        List<String> values = KeyText.texts(row, "key_columns");
        return new RunRecord(
                row.getLong("query"),
                note.kind(),
                note.listener(),
                new JobOrigin(
                        note.author(),
                        values.stream().skip(5).findFirst().orElse(""),
                        Set.copyOf(values.stream().skip(6).toList())),
                note.query(),
                Long.parseLong(values.get(0)),
                new Author(values.get(1), Long.parseLong(values.get(2)), values.get(3), values.get(4)));
    }

    boolean isClaim() {
        return kind.equals(Note.RUNS);
    }

    Statement insert() {
        List<Object> values = new ArrayList<>(
                List.of(millis, author.node(), author.started(), author.name(), author.address(), origin.type()));
        values.addAll(origin.tables());
        return Statement.of(
                "INSERT INTO corrosion_listener_queries VALUES (?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING",
                name,
                id,
                kind,
                origin.group(),
                Long.toString(version),
                KeyText.encode(values));
    }

    Statement moveTo(String group) {
        return Statement.of(
                "UPDATE corrosion_listener_queries SET parameters = ? WHERE listener = ? AND query = ?",
                group,
                name,
                id);
    }

    Statement delete() {
        return Statement.of("DELETE FROM corrosion_listener_queries WHERE listener = ? AND query = ?", name, id);
    }
}
