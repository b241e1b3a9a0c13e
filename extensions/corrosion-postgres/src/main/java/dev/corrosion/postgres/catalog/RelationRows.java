package dev.corrosion.postgres.catalog;

import dev.corrosion.postgres.catalog.CatalogObjects.Kind;
import dev.corrosion.postgres.catalog.NodeSchema.Column;
import dev.corrosion.postgres.catalog.NodeSchema.Relation;
import dev.corrosion.postgres.catalog.NodeSchema.Trigger;
import dev.corrosion.postgres.type.PgType;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * Writes relations and what belongs to them: {@code pg_class}, {@code pg_attribute}, {@code pg_attrdef} and {@code pg_trigger}.
 */
final class RelationRows implements AutoCloseable {

    private final CatalogObjects objects;
    private final Oids oids;
    private final Rows relations;
    private final Rows columns;
    private final Rows defaults;
    private final Rows triggers;
    private final Rows sequences;

    RelationRows(Connection connection, CatalogObjects objects, Oids oids) throws SQLException {
        this.objects = objects;
        this.oids = oids;
        this.relations = new Rows(
                connection,
                "pg_class",
                "oid, relname, reltype, relkind, relam, relfilenode, relnatts, relhasindex, relchecks, relhastriggers");
        this.columns = new Rows(
                connection,
                "pg_attribute",
                "attrelid, attnum, attname, atttypid, atttypmod, attlen, attnotnull, atthasdef, attidentity,"
                        + " attgenerated");
        this.defaults = new Rows(connection, "pg_attrdef", "oid, adrelid, adnum, adbin");
        this.triggers = new Rows(connection, "pg_trigger", "oid, tgrelid, tgname, tgtype");
        this.sequences = new Rows(
                connection,
                "pg_sequence",
                "seqrelid, seqtypid, seqstart, seqincrement, seqmax, seqmin, seqcache, seqcycle");
    }

    /**
     * Writes a table and returns its number.
     *
     * @param hasForeignKey whether it has a foreign key or is referenced by one. PostgreSQL has triggers for them, so psql shows foreign
     *     keys only of tables with triggers
     */
    int addTable(Relation table, boolean hasForeignKey) throws SQLException {
        int oid = oids.next("relation", table.name());
        relations.add(
                oid,
                table.name(),
                rowType(table),
                "r",
                Oids.HEAP,
                oid,
                table.columns().size(),
                true,
                table.checks().size(),
                !table.triggers().isEmpty() || hasForeignKey);
        addContent(oid, table);
        return oid;
    }

    void addView(Relation view) throws SQLException {
        int oid = oids.next("relation", view.name());
        relations.add(
                oid,
                view.name(),
                rowType(view),
                "v",
                0,
                0,
                view.columns().size(),
                false,
                0,
                !view.triggers().isEmpty());
        objects.define(oid, StatementText.query(view.sql()));
        addContent(oid, view);
    }

    /** Returns the number of a type that is not listed; Prisma ignores relations without one. */
    private int rowType(Relation relation) {
        return oids.next("type", relation.name());
    }

    private void addContent(int oid, Relation relation) throws SQLException {
        objects.add(Kind.RELATION, oid, Oids.PUBLIC, relation.name());
        for (Column column : relation.columns()) {
            boolean assigned = column.key() > 0 && relation.assignsKey();
            addColumn(oid, column, assigned);
            if (assigned) {
                addSequence(sequenceName(relation.name(), column.name()));
            }
            if (column.defaultValue() != null) {
                int number = oids.next("default", relation.name() + '.' + column.name());
                defaults.add(
                        number,
                        oid,
                        column.number(),
                        column.generated() ? "(" + column.defaultValue() + ")" : column.defaultValue());
            }
        }
        for (Trigger trigger : relation.triggers()) {
            int number = oids.next("trigger", trigger.name());
            triggers.add(number, oid, trigger.name(), StatementText.triggerType(trigger.sql()));
            objects.define(number, StatementText.declaredTrigger(trigger.sql()));
        }
    }

    /**
     * Writes the options that SQLAlchemy wants to see before it leaves the key to the database. There is no such sequence: clients cannot
     * use it, so it is not listed in {@code pg_class}.
     */
    private void addSequence(String name) throws SQLException {
        int oid = oids.next("sequence", name);
        objects.add(Kind.RELATION, oid, Oids.PUBLIC, name);
        sequences.add(oid, PgType.INT8.oid(), 1, 1, Long.MAX_VALUE, 1, 1, false);
    }

    static String sequenceName(String table, String column) {
        return table + '_' + column + "_seq";
    }

    /** Writes an index as a relation. */
    void addIndex(int oid, String name, List<Column> indexed) throws SQLException {
        relations.add(oid, name, 0, "i", Oids.BTREE, oid, indexed.size(), false, 0, false);
        objects.add(Kind.RELATION, oid, Oids.PUBLIC, name);
        for (Column column : indexed) {
            addColumn(oid, column, false);
        }
    }

    private void addColumn(int relation, Column column, boolean identity) throws SQLException {
        PgType declared = PgType.ofDeclared(column.type());
        PgType type = declared == null ? PgType.TEXT : declared;
        columns.add(
                relation,
                column.number(),
                column.name(),
                type.oid(),
                TypeNames.modifier(type, column.type()),
                type.size(),
                column.notNull(),
                column.defaultValue() != null,
                identity ? "d" : "",
                column.generated() ? "s" : "");
    }

    @Override
    public void close() throws SQLException {
        relations.close();
        columns.close();
        defaults.close();
        triggers.close();
        sequences.close();
    }
}
