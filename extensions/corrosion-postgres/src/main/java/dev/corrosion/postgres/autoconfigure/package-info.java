/** Configuration properties and auto-configuration. */
@NullMarked
package dev.corrosion.postgres.autoconfigure;

import org.jspecify.annotations.NullMarked;
