/** Example application with tests, some of which docs/reference/testing.md shows. */
@NullMarked
package dev.corrosion.test.example;

import org.jspecify.annotations.NullMarked;
