package dev.corrosion.protocol.sync;

import dev.corrosion.ActorId;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.protocol.message.Message;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The messages by which a node that is behind follows the tables with priority of another member. */
public sealed interface LookupMessage extends Message {

    /**
     * Asks for the rows that have changed. The response is any number of {@link Rows} and an {@link End}, or no frame as a refusal.
     *
     * @param follower tells the followers of one node apart, and those of its earlier runs
     * @param number increases with each request; 0 for a {@linkplain #once single one}
     * @param since number of the last request that this member has answered; 0 asks for all rows
     * @param wanted versions that the member must have
     */
    record Request(long follower, long number, long since, List<String> tables, Map<ActorId, RangeSet> wanted)
            implements LookupMessage {

        /** Asks for all rows of a table, which need not have priority. The member keeps no state, and sends no rows if it lacks the table. */
        public static Request once(String table) {
            return new Request(0, 0, 0, List.of(table), Map.of());
        }
    }

    /**
     * Some rows of one table.
     *
     * @param columns beginning with those of the primary key
     * @param replaces whether all earlier rows of the table are dropped first
     * @param deleted primary keys
     */
    record Rows(
            String table,
            List<String> columns,
            boolean replaces,
            List<List<@Nullable Object>> written,
            List<List<@Nullable Object>> deleted)
            implements LookupMessage {}

    /**
     * Ends a response.
     *
     * @param complete whether the response depends on no earlier one
     * @param versions the entries of the member's ledger that have changed, as of the time at which the rows were read
     * @param unrelated some of those versions, of which the rows have no change; empty if the sender does not tell
     */
    record End(boolean complete, Map<ActorId, ActorVersions> versions, Map<ActorId, RangeSet> unrelated)
            implements LookupMessage {}
}
