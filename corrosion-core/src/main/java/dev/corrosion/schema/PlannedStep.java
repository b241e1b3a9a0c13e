package dev.corrosion.schema;

import dev.corrosion.SchemaException;
import dev.corrosion.SchemaPlan.RebuildTable;
import dev.corrosion.SchemaPlan.Step;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.store.sqlite.SqlErrors;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * A step with its cause in the declaration.
 *
 * @param statement statement that requires the step; null if the cause is a missing declaration
 * @param at part of the statement that requires it; null for the whole statement
 * @param keeping how the step saves what the table loses
 */
record PlannedStep(
        Step step,
        @Nullable SchemaStatement statement,
        @Nullable SqlToken at,
        Keeping keeping) {

    enum Keeping {
        NOTHING,
        /** The cells of lost columns are parked. */
        COLUMNS,
        /** The table is not this application's: see {@link TableReplacement}. */
        EVERYTHING
    }

    /** Returns a description with source and line. */
    String describe() {
        return statement == null ? step.description() : statement.location(at) + ": " + step.description();
    }

    /** Replaces the temporary table name of a rebuild in SQLite's message. */
    SchemaException failed(SQLException e) {
        String reason = SqlErrors.reason(e);
        return failed(
                step instanceof RebuildTable rebuild ? reason.replace(TableRebuild.NEW, rebuild.table()) : reason, e);
    }

    SchemaException failed(String reason, Exception e) {
        String why = "cannot " + step.description() + ": " + reason;
        return statement == null ? new SchemaException(why, e) : statement.refused(at, why, e);
    }
}
