package dev.corrosion.internal;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import java.util.List;
import java.util.ServiceLoader;
import java.util.function.Function;

/**
 * Tables with reserved names that a library of this product owns. They are the memory of the cluster, so they stay when an
 * application does not declare them for a while. Found by {@link ServiceLoader}, since a node also keeps them for others.
 */
public interface ReservedTables {

    List<ReservedTables> ALL = ServiceLoader.load(ReservedTables.class, ReservedTables.class.getClassLoader()).stream()
            .map(ServiceLoader.Provider::get)
            .toList();

    static boolean contains(String table) {
        return ALL.stream().anyMatch(owner -> owner.names().contains(table));
    }

    List<String> names();

    /** Returns what the rows mean for the status of a node that has these tables and runs these queries. */
    List<String> warnings(List<String> tables, Function<Statement, List<Row>> query);
}
