/**
 * Delivers each change of a query's result to one instance of an application. {@link dev.corrosion.delivery.SharedDelivery}
 * does the input and output; {@code DeliveryState} and its parts decide, as a state machine without clocks and threads.
 * Uses only the public API of the node.
 */
@Internal
@NullMarked
package dev.corrosion.delivery;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
