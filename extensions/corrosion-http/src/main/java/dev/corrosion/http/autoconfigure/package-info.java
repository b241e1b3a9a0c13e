/** Spring Boot auto-configuration of the HTTP API. */
@NullMarked
package dev.corrosion.http.autoconfigure;

import org.jspecify.annotations.NullMarked;
