package dev.corrosion.schema;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionOptions.SchemaSource;
import dev.corrosion.Row;
import dev.corrosion.SchemaException;
import dev.corrosion.SchemaPlan;
import dev.corrosion.Statement;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.replica.AllChanges;
import dev.corrosion.crdt.replica.Replica;
import dev.corrosion.store.Database;
import dev.corrosion.store.DatabaseOptions;
import dev.corrosion.store.UserWrite;
import dev.corrosion.store.sqlite.Statements;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;

/** Provides a database to which tests apply schemas. The actor ID is made from a number. */
class SchemaTestBase {

    final Path file;
    final Replica replica;
    final Database database;
    private long migrations;

    SchemaTestBase(Path directory) {
        this(directory, 1);
    }

    SchemaTestBase(Path directory, int actor) {
        file = directory.resolve("data-" + actor + ".db");
        replica = new Replica(() -> new ActorId(new UUID(0, actor)));
        database = Database.open(file, DatabaseOptions.DEFAULTS, replica);
    }

    @AfterEach
    void close() {
        database.close();
    }

    static List<SchemaSource> sources(String... sources) {
        List<SchemaSource> all = new ArrayList<>();
        for (String sql : sources) {
            all.add(new SchemaSource("source " + (all.size() + 1), sql));
        }
        return all;
    }

    SchemaPlan migrate(String... sources) {
        return migrate(false, sources);
    }

    SchemaPlan migrateDestructively(String... sources) {
        return migrate(true, sources);
    }

    private SchemaPlan migrate(boolean allowDestructive, String... sources) {
        try {
            return database.write(c -> {
                        replica.recorder().begin("7");
                        SchemaPlan applied = SchemaMigration.apply(
                                c,
                                replica.schema(),
                                sources(sources),
                                allowDestructive,
                                "test",
                                Instant.ofEpochMilli(++migrations));
                        replica.recorder().finish();
                        return applied;
                    })
                    .join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof SchemaException refused) {
                throw refused;
            }
            throw e;
        }
    }

    /** Writes like an application. */
    void write(String... statements) {
        database.write(c -> {
                    replica.recorder().begin("7");
                    for (String sql : statements) {
                        UserWrite.execute(c, Statement.of(sql));
                    }
                    return replica.recorder().finish();
                })
                .join();
    }

    /** Executes statements like a SQLite shell, outside a recorded transaction. */
    void executeInShell(String... statements) {
        database.write(c -> {
                    try (java.sql.Statement statement = c.createStatement()) {
                        for (String sql : statements) {
                            statement.execute(sql);
                        }
                    }
                    return true;
                })
                .join();
    }

    /** Merges changes like those received from another node. */
    void merge(List<Change> changes) {
        database.write(c -> replica.merges().merge(c, changes)).join();
    }

    List<Row> query(String sql) {
        return database.read(c -> Statements.query(c, Statement.of(sql)));
    }

    /** Returns the whole schema, including the node's internal tables and triggers. */
    List<Row> schemaRows() {
        return query("SELECT type, name, tbl_name, sql FROM sqlite_schema ORDER BY type, name");
    }

    List<Change> changes() {
        return database.read(c -> AllChanges.of(c, replica.tables()));
    }
}
