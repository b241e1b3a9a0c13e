/** The language of the parameter {@code filter} in Consul's API. */
@Internal
@NullMarked
package dev.corrosion.discovery.consul.filter;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
