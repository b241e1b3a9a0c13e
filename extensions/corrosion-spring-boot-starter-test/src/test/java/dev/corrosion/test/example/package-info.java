/** Example application with tests, which docs/guides/testing.md shows. */
@NullMarked
package dev.corrosion.test.example;

import org.jspecify.annotations.NullMarked;
