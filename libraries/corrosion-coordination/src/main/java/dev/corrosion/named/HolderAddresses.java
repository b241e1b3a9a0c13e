package dev.corrosion.named;

import dev.corrosion.IpNetwork;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.internal.DatabaseNames;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/** Finds the holders of a named database for a dry run, which has no global node. */
public final class HolderAddresses {

    private HolderAddresses() {}

    /**
     * Returns the addresses of those that have the data, whether or not they are running; empty if the table cannot be read.
     *
     * @param forgotten see {@link NamedDatabase#forgotten}
     * @param global runs a query on a table of the global database
     */
    public static Optional<List<String>> find(
            String database, List<String> forgotten, BiFunction<String, Statement, Optional<List<Row>>> global) {
        return global.apply(DatabaseNames.HOLDERS, Holders.select(database)).map(rows -> rows.stream()
                .map(Holders.Entry::of)
                .filter(entry -> entry.counts(forgotten) && IpNetwork.isLiteral(entry.host()))
                .map(Holders.Entry::address)
                .distinct()
                .toList());
    }
}
