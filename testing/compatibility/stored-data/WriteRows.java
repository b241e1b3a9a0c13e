import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.UUID;

/** Writes the rows and the durable subscription that StoredDataTests expects, in the current folder. Runs with the jars of any release. */
public final class WriteRows {

    private static final String TABLES = """
            CREATE TABLE items (id INTEGER NOT NULL PRIMARY KEY, title TEXT, count INTEGER, price REAL, image BLOB);
            CREATE INDEX items_by_title ON items (title);
            CREATE TABLE tags (item TEXT NOT NULL, tag BLOB NOT NULL, PRIMARY KEY (item, tag));
            """;

    private WriteRows() {}

    public static void main(String[] arguments) throws Exception {
        Files.writeString(Files.createDirectories(Path.of("schema")).resolve("tables.sql"), TABLES);
        try (Corrosion node = Corrosion.open(CorrosionOptions.builder()
                .database(Path.of("data/corrosion.db"))
                .schema(TABLES)
                .name("stored")
                .host("127.0.0.1")
                .port(0)
                .build())) {
            String insert = "INSERT INTO items VALUES (?, ?, ?, ?, ?)";
            node.write(
                    Statement.of(insert, 1, "Zo\u00eb \u6f22", Long.MIN_VALUE, 0.5, new byte[] {0, -1}),
                    Statement.of(insert, 2, "before", 2, 2.0, null),
                    Statement.of(insert, 3, "deleted", 3, 3.0, null),
                    Statement.of(insert, 4, "first life", 4, 4.0, null),
                    Statement.of("INSERT INTO tags VALUES ('kept', x'01'), ('deleted', x'02')"));

            Iterator<SubscriptionEvent> events = node.subscribe(
                            Statement.of("SELECT id, title FROM items WHERE id > ?", 1), SubscriptionOptions.DEFAULT.durable())
                    .toIterable()
                    .iterator();
            UUID subscription = next(events, SubscriptionEvent.Columns.class).subscription();
            next(events, SubscriptionEvent.EndOfQuery.class);
            long version = node.write(Statement.of("DELETE FROM tags WHERE item = 'deleted'")).version();
            for (String change : new String[] {
                "UPDATE items SET title = 'after', price = NULL WHERE id = 2",
                "DELETE FROM items WHERE id = 3",
                "DELETE FROM items WHERE id = 4",
                "INSERT INTO items (id, title) VALUES (4, 'second life')"
            }) {
                version = node.write(Statement.of(change)).version();
                next(events, SubscriptionEvent.RowChange.class); // which is then in the journal
            }

            Files.writeString(
                    Path.of("written.properties"),
                    "actor=" + node.actorId() + "\nversion=" + version + "\nsubscription=" + subscription + "\n");
            try {
                Corrosion.class.getMethod("backup", Path.class).invoke(node, Path.of("backup.db"));
            } catch (NoSuchMethodException e) {
                System.out.println("This release makes no backups");
            }
        }
    }

    private static <T> T next(Iterator<SubscriptionEvent> events, Class<T> type) {
        SubscriptionEvent event = events.next();
        return type.isInstance(event) ? type.cast(event) : next(events, type);
    }
}
