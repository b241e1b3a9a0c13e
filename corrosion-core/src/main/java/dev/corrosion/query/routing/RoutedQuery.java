package dev.corrosion.query.routing;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** What routing needs to know about a query besides its {@link Routing}. Any thread. */
public interface RoutedQuery {

    /** Returns the parameters as SQLite stores them. */
    List<@Nullable Object> parameters();

    /** Returns the number of different changed rows beyond which the whole query runs. */
    int maxKeys();

    /** Returns the same for rows that may repeat. Finding that out takes about a microsecond for each. */
    long maxTraced();

    /** Returns about how long the whole query takes. */
    long completeNanos();
}
