/**
 * Extensions of the protocol, which allow nodes of different releases to run in one cluster. {@link
 * dev.corrosion.feature.Feature} describes how to add a message or a field.
 */
@Internal
@NullMarked
package dev.corrosion.feature;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
