/** DNS messages as bytes: reads queries and writes responses, without any knowledge of their content. */
@Internal
@NullMarked
package dev.corrosion.dns.message;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
