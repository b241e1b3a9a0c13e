package dev.corrosion.postgres.sql;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A translated statement with what the analysis has found out about it.
 *
 * @param statement the translation
 * @param columnNames names of the result columns; empty if it returns no rows
 * @param reads tables and views of the node that it reads, not counting its use of the rows that it changes
 * @param written table that it changes; null if there is none
 * @param locks whether it has FOR UPDATE or the like
 * @param nowait whether it fails instead of waiting for the lock
 * @param catalog tables and functions of the catalogue that it uses
 */
public record Plan(
        PgStatement statement,
        List<String> columnNames,
        Set<String> reads,
        @Nullable String written,
        boolean locks,
        boolean nowait,
        Set<String> catalog) {}
