/**
 * The only code that writes the tables {@code services}, {@code checks} and {@code machines}.
 *
 * <p>A source describes each row that it wants as a {@code WantedRow}. A {@code CatalogWrite} compares these with the
 * stored rows, and writes the differences in one transaction. A {@code Reconciler} decides when that happens: it
 * collects changes into batches, retries after a failure and reports the failure. The application's own instances, those
 * of Consul's API and the traffic rules are such sources. Each has its own queue, so that a source that fails or waits
 * for an agent does not hold up the others.
 *
 * <p>Eureka's API and the deletion of absent nodes need no queue. They keep no wanted state outside of the tables, and
 * derive each {@code CatalogWrite} from the stored rows.
 */
@Internal
@NullMarked
package dev.corrosion.discovery.writer;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
