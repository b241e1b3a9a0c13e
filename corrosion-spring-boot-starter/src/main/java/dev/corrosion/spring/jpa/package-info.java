/** Support for Hibernate on the DataSource of a node. */
@Internal
@NullMarked
package dev.corrosion.spring.jpa;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
