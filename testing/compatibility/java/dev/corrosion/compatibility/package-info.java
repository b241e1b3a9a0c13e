/** Runs the tests of the previous release against today's jars, for {@code .ci/compatibility}. */
@NullMarked
package dev.corrosion.compatibility;

import org.jspecify.annotations.NullMarked;
