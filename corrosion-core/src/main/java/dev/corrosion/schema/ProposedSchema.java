package dev.corrosion.schema;

import dev.corrosion.CorrosionOptions.SchemaSource;
import dev.corrosion.SchemaException;
import dev.corrosion.crdt.ForeignKey;
import dev.corrosion.crdt.replica.ClockTables;
import dev.corrosion.internal.ReservedTables;
import dev.corrosion.protocol.TableDeclaration;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.TableColumn;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A schema that has been read but not applied, with the declarations that other nodes would learn. Immutable. */
public final class ProposedSchema {

    final List<SchemaSource> sources;
    final DeclaredSchema declared;
    final String application;
    final long since;
    final List<TableDeclaration> declarations;

    /**
     * @param application name under which other nodes learn the declarations
     * @throws SchemaException with source, line and reason
     */
    public ProposedSchema(List<SchemaSource> sources, String application, Instant now) {
        this.sources = List.copyOf(sources);
        this.declared = DeclaredSchema.read(sources);
        this.application = application;
        this.since = Math.max(now.toEpochMilli(), 1);
        Map<String, TableOrigin> origins = TableOrigin.read(sources);
        this.declarations = declared.tables().stream()
                .flatMap(table -> TableShapes.of(table).stream())
                .map(shape -> new TableDeclaration(
                        application
                                + origins.getOrDefault(SqlNames.lower(shape.name()), TableOrigin.APPLICATION).suffix,
                        shape,
                        since))
                .toList();
    }

    /** Returns the name that this schema gives to a column of a declaration, for messages. */
    public String localName(String table, String wireName) {
        return declared.table(table).map(one -> one.names().local(wireName)).orElse(wireName);
    }

    /** Returns the declarations without those of libraries, whose tables all applications share on purpose. */
    public List<TableDeclaration> ofApplication() {
        return declarations.stream().filter(ProposedSchema::isOfApplication).toList();
    }

    /**
     * Returns the tables of a database that has run alone which have changes, and which this schema would leave there without declaring
     * them. They are replicated like the declared ones.
     */
    public List<TableDeclaration> leftovers(Connection connection, boolean allowDestructive) throws SQLException {
        List<TableDeclaration> leftovers = new ArrayList<>();
        if (allowDestructive && declared.hasOwnTables()) {
            return leftovers;
        }
        for (TableDeclaration one : ClusterTables.readIfPresent(connection).all()) {
            String table = one.shape().name();
            if (isOfApplication(one) && declared.table(table).isEmpty() && hasChanges(connection, table)) {
                leftovers.add(new TableDeclaration(application, one.shape(), since));
            }
        }
        return leftovers;
    }

    /** Returns the constraints that this schema adds to a database, and that a node may not enforce rightly. */
    public DoubtfulConstraints doubtfulConstraints(Connection connection) throws SQLException {
        List<InexactCheck> checks = new ArrayList<>();
        for (InexactCheck check : declared.inexactChecks()) {
            if (!check.existsIn(connection)) {
                checks.add(check);
            }
        }
        return new DoubtfulConstraints(unresolvedKeys(connection), checks);
    }

    private List<ForeignKey> unresolvedKeys(Connection connection) throws SQLException {
        List<ForeignKey> unresolved = new ArrayList<>();
        for (DeclaredSchema.Table table : declared.tables()) {
            for (ForeignKey key : table.foreignKeys()) {
                Optional<DeclaredSchema.Table> own = declared.table(key.parent());
                TableColumns parent =
                        own.isPresent() ? own.get().columns() : TableColumns.read(connection, key.parent());
                if (key.referredKey(parent.key().stream().map(TableColumn::name).toList())
                        .isEmpty()) {
                    unresolved.add(key);
                }
            }
        }
        if (!unresolved.isEmpty()) {
            List<ForeignKey> present = ForeignKey.readAll(connection);
            unresolved.removeIf(key -> present.stream().anyMatch(key::hasColumnsOf));
        }
        return unresolved;
    }

    private static boolean hasChanges(Connection connection, String table) throws SQLException {
        Long id = PlainSql.numberOrNull(connection, "SELECT id FROM __corrosion_table WHERE name = ?", table);
        return id != null && PlainSql.number(connection, "SELECT 1 FROM " + ClockTables.rows(id) + " LIMIT 1") == 1;
    }

    private static boolean isOfApplication(TableDeclaration declaration) {
        return TableOrigin.of(declaration) == TableOrigin.APPLICATION
                && !ReservedTables.contains(declaration.shape().name());
    }

    /** A shape cannot tell this, since it leaves out a default that is not constant. */
    List<String> requiredColumns(String table) {
        return declared.table(table).stream()
                .flatMap(one -> one.columns().columns().stream()
                        .filter(TableColumn::isRequired)
                        .map(column -> one.names().wire(column.name())))
                .toList();
    }
}
