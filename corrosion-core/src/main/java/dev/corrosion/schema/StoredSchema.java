package dev.corrosion.schema;

import dev.corrosion.CorrosionOptions.SchemaSource;
import dev.corrosion.SchemaException;
import dev.corrosion.SchemaPlan.CreateObject;
import dev.corrosion.SchemaPlan.DropObject;
import dev.corrosion.SchemaPlan.Kind;
import dev.corrosion.SchemaPlan.Step;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.store.sqlite.SqlErrors;
import dev.corrosion.store.sqlite.rewrite.OldTimesIndex;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The schema that a database was last opened with, for those who must open it before they know what the application declares. */
public final class StoredSchema {

    /** A table precedes its indexes, and a view its triggers. */
    static final List<String> ORDER = List.of(PresentSchema.TABLE, "index", "view", "trigger");

    private StoredSchema() {}

    /**
     * Returns sources with which a node opens the database without changing what was declared.
     *
     * @throws SchemaException if the file cannot be read, or there are no such sources
     */
    public static List<SchemaSource> read(Path database) {
        List<SchemaSource> sources;
        try (Connection connection = SchemaMigration.openToRead(database)) {
            connection.setAutoCommit(false);
            sources = List.of(new SchemaSource("stored schema", origins(connection) + statements(connection)));
        } catch (SQLException e) {
            throw new SchemaException(
                    "failed to read the schema of the database " + database + ": " + SqlErrors.reason(e), e);
        }
        List<Step> steps = SchemaMigration.plan(database, sources, false).steps();
        if (!steps.stream().allMatch(step -> concernsOwnIndex(step) || renewsTrigger(step, steps))) {
            throw new SchemaException("the database " + database + " differs from the schema that it was opened with");
        }
        return sources;
    }

    /** Another release may have made other indexes for the same declarations. */
    private static boolean concernsOwnIndex(Step step) {
        return (step instanceof CreateObject made && isOwnIndex(made.name()))
                || (step instanceof DropObject dropped && isOwnIndex(dropped.name()));
    }

    private static boolean isOwnIndex(String name) {
        return name.startsWith(SchemaReader.EXPIRY_INDEX) || name.startsWith(OldTimesIndex.PREFIX);
    }

    /** Another release may have rewritten the same trigger otherwise. */
    private static boolean renewsTrigger(Step step, List<Step> all) {
        String name = step instanceof CreateObject made && made.kind() == Kind.TRIGGER
                ? made.name()
                : step instanceof DropObject dropped && dropped.kind() == Kind.TRIGGER ? dropped.name() : null;
        return all.stream()
                .anyMatch(other -> other instanceof DropObject dropped
                        && dropped.replaced()
                        && SqlNames.same(dropped.name(), name));
    }

    private static String origins(Connection connection) throws SQLException {
        return ClusterTables.read(connection).ownDeclarations().stream()
                .filter(table -> TableOrigin.of(table) != TableOrigin.APPLICATION)
                .map(table -> "-- corrosion:" + TableOrigin.of(table).name().toLowerCase(Locale.ROOT) + " "
                        + table.shape().name() + "\n")
                .collect(Collectors.joining());
    }

    private static String statements(Connection connection) throws SQLException {
        SchemaMemory memory = SchemaMemory.read(connection);
        PresentSchema present = PresentSchema.read(connection);
        // Earlier releases do not record which of their tables are still declared.
        boolean marked = memory.entries().stream().anyMatch(entry -> memory.isDeclaredNow(entry.name()));
        List<String> statements = new ArrayList<>();
        for (String type : ORDER) {
            for (SchemaMemory.Entry entry : memory.entries()) {
                if (entry.type().equals(type)
                        && !isOwnIndex(entry.name())
                        && present.find(type, entry.name()).stream()
                                .anyMatch(item -> !marked
                                        || memory.isDeclaredNow(item.target())
                                        || !memory.hasTable(item.target()))) {
                    statements.add((type.equals("trigger")
                                    ? UserTrigger.of(entry.sql()).asDeclared()
                                    : entry.sql()) + "\n;\n");
                }
            }
        }
        return String.join("", statements);
    }
}
