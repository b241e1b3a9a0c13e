package dev.corrosion.crdt.replica;

import dev.corrosion.store.sqlite.PreparedStatements;

/**
 * What the rows of one merge share.
 *
 * @param whole whether the changes are complete versions: then those of unknown tables and columns are stored (A2), rows that do not fit
 *     are hidden (M16), and a row that exists again keeps nothing of its earlier life (D9)
 */
record MergeContext(
        PreparedStatements statements,
        Actors actors,
        HiddenRows hidden,
        Sums sums,
        DisputedCells disputed,
        BrokenSums broken,
        ConflictWatch watch,
        boolean whole) {}
