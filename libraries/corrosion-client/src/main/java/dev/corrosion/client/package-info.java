/** Client of an agent: {@link dev.corrosion.client.CorrosionClient} has the API of a node, which runs in another process. */
@NullMarked
package dev.corrosion.client;

import org.jspecify.annotations.NullMarked;
