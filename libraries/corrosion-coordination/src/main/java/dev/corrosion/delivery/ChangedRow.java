package dev.corrosion.delivery;

import dev.corrosion.ActorId;
import dev.corrosion.Row;
import org.jspecify.annotations.Nullable;

/**
 * Row of a result that exists or has been deleted.
 *
 * @param row row, or the deleted row
 * @param author author of the change, if it was observed
 */
record ChangedRow(Row row, boolean isDeleted, @Nullable ActorId author, long version) {

    /** Returns this change with another row. */
    ChangedRow with(Row other) {
        return new ChangedRow(other, isDeleted, author, version);
    }
}
