/**
 * Session protocol between clients and agents: messages and their JSON form. Not for applications.
 */
@Internal
@NullMarked
package dev.corrosion.client.protocol;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
