/** Support for Spring Data JDBC on the DataSource of a node. */
@Internal
@NullMarked
package dev.corrosion.spring.data;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
