/** Import of application configuration from a replicated table through {@code spring.config.import}. */
@NullMarked
package dev.corrosion.config;

import org.jspecify.annotations.NullMarked;
