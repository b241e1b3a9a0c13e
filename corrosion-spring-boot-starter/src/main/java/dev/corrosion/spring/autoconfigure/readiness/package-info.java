/** Holds back an application's runners and readiness until its node has the data. */
@Internal
@NullMarked
package dev.corrosion.spring.autoconfigure.readiness;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
