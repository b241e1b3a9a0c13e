/** Spring Boot auto-configuration of the console. */
@NullMarked
package dev.corrosion.console.autoconfigure;

import org.jspecify.annotations.NullMarked;
