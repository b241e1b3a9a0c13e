/** Enforces write rules and revocations. Internal. */
@NullMarked
package dev.corrosion.node.security;

import org.jspecify.annotations.NullMarked;
