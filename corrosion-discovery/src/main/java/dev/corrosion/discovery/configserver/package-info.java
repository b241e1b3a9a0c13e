/** Discovery of Spring Cloud Config Servers, before the application context exists and while it runs. */
@Internal
@NullMarked
package dev.corrosion.discovery.configserver;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
