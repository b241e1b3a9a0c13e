/** Auto-configuration and test slice for tests of Spring applications. */
@NullMarked
package dev.corrosion.test.autoconfigure;

import org.jspecify.annotations.NullMarked;
