/** Reads and checks what an application configures: properties, schema files and SSL bundles. */
@Internal
@NullMarked
package dev.corrosion.spring.autoconfigure.settings;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
