/** Tests of who may use the routes and ports of all modules. */
@NullMarked
package dev.corrosion.access;

import org.jspecify.annotations.NullMarked;
