/** What routing and maintained results share: changed rows, their keys, and the prepared statements that read them. */
@Internal
@NullMarked
package dev.corrosion.query.rows;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
