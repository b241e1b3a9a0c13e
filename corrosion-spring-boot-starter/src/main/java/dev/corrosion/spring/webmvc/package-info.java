/** Streams in responses of Web MVC: their threads, and their end with the session. */
@Internal
@NullMarked
package dev.corrosion.spring.webmvc;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
