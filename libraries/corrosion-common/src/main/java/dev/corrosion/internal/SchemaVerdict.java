package dev.corrosion.internal;

import dev.corrosion.SchemaException;
import dev.corrosion.SchemaPlan;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a dry run for one database.
 *
 * @param refusal what the start would throw; null if nothing speaks against it
 * @param isAnswered whether a member that knows the tables of the cluster has answered
 * @param newTables the tables of the application that nobody has declared in this database yet
 */
public record SchemaVerdict(
        SchemaPlan plan, @Nullable SchemaException refusal, boolean isAnswered, List<String> newTables) {}
