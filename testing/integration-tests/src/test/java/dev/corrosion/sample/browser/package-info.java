/** Tests of the page in a real browser, executed in the profile {@code browser}. */
@NullMarked
package dev.corrosion.sample.browser;

import org.jspecify.annotations.NullMarked;
