package dev.corrosion.delivery;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import java.util.List;

/**
 * A {@link Note} about a one-time job: the claim of an instance, or the record that it has run the job. It never changes or expires.
 *
 * @param id number of the note, which is negative
 * @param kind {@link Note#RUNS} or {@link Note#RAN}
 * @param group application to which the name belongs; empty if it has no name
 * @param version for a record, the version with the claim of its node. The writes of the job come after it
 * @param millis when it was written
 */
record RunRecord(long id, String kind, String name, String group, long version, long millis, Author author) {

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
                note.author(),
                note.query(),
                Long.parseLong(values.get(0)),
                new Author(values.get(1), Long.parseLong(values.get(2)), values.get(3), values.get(4)));
    }

    boolean isClaim() {
        return kind.equals(Note.RUNS);
    }

    Statement insert() {
        return Statement.of(
                "INSERT INTO corrosion_listener_queries VALUES (?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING",
                name,
                id,
                kind,
                group,
                Long.toString(version),
                KeyText.encode(List.of(millis, author.node(), author.started(), author.name(), author.address())));
    }

    Statement delete() {
        return Statement.of("DELETE FROM corrosion_listener_queries WHERE listener = ? AND query = ?", name, id);
    }
}
