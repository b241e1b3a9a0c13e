package dev.corrosion.schema;

import dev.corrosion.CorrosionOptions.SchemaSource;
import dev.corrosion.SchemaException;
import dev.corrosion.crdt.ForeignKey;
import dev.corrosion.crdt.replica.ClockTables;
import dev.corrosion.internal.DatabaseNames;
import dev.corrosion.internal.ReservedTables;
import dev.corrosion.protocol.TableDeclaration;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.TableColumn;
import dev.corrosion.sql.WireNames;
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
                .flatMap(table -> TableShapes.of(table)
                        .map(shape -> new TableDeclaration(
                                application
                                        + origins.getOrDefault(SqlNames.lower(shape.name()), TableOrigin.APPLICATION)
                                                .suffix,
                                shape,
                                since,
                                TableAnnotations.isShared(table.statement())))
                        .stream())
                .toList();
    }

    /** Returns the declarations without those of libraries, whose tables all applications share on purpose. */
    public List<TableDeclaration> ofApplication() {
        return declarations.stream().filter(ProposedSchema::isOfApplication).toList();
    }

    /**
     * Returns the tables which have changes, and which this schema would leave in a database without declaring them. They are replicated
     * like the declared ones.
     *
     * @param unadmitted the declarations in that database which no cluster has admitted
     * @param discards whether the start deletes such tables
     */
    public List<TableDeclaration> leftovers(Connection connection, List<TableDeclaration> unadmitted, boolean discards)
            throws SQLException {
        List<TableDeclaration> leftovers = new ArrayList<>();
        if (discards && declared.hasOwnTables()) {
            return leftovers;
        }
        for (TableDeclaration one : unadmitted) {
            String table = one.shape().name();
            if (isOfApplication(one) && declared.table(table).isEmpty() && hasChanges(connection, table)) {
                leftovers.add(new TableDeclaration(application, one.shape(), since, one.shared()));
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

    private WireNames names(String table) {
        return declared.table(table).map(DeclaredSchema.Table::names).orElse(WireNames.NONE);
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
            for (ForeignKey present : ForeignKey.readAll(connection)) {
                ForeignKey known = present.withNames(
                        WireNames.read(connection, present.child()), WireNames.read(connection, present.parent()));
                unresolved.removeIf(key ->
                        key.withNames(names(key.child()), names(key.parent())).hasColumnsOf(known));
            }
        }
        return unresolved;
    }

    static boolean hasChanges(Connection connection, String table) throws SQLException {
        Long id = PlainSql.numberOrNull(connection, "SELECT id FROM __corrosion_table WHERE name = ?", table);
        return id != null && PlainSql.number(connection, "SELECT 1 FROM " + ClockTables.rows(id) + " LIMIT 1") == 1;
    }

    static boolean isOfApplication(TableDeclaration declaration) {
        return TableOrigin.of(declaration) == TableOrigin.APPLICATION
                && !ReservedTables.contains(declaration.shape().name())
                && !DatabaseNames.TABLES.contains(declaration.shape().name());
    }
}
