/** How the template joins the transactions of Spring, also from other threads. */
@Internal
@NullMarked
package dev.corrosion.spring.transaction;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
