package dev.corrosion.discovery.consul;

import dev.corrosion.discovery.entries.CatalogView;
import org.jspecify.annotations.Nullable;

/** Query for the content of a response. Executed again after each change while a client is waiting. */
interface ResponseQuery {

    /** Returns the current result, to be serialized as JSON. */
    @Nullable Object execute(CatalogView source);
}
