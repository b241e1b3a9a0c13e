/**
 * DNS messages as bytes: reads queries and writes responses, without any knowledge of their content.
 *
 * <p>Netty's DNS codec is not used, because records are encoded ahead of the queries. A response copies their bytes,
 * names their owner by a compression pointer, and stops at the client's size limit.
 */
@Internal
@NullMarked
package dev.corrosion.dns.message;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
