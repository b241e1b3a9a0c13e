/** Browser for tests of web pages. */
@NullMarked
package dev.corrosion.browser;

import org.jspecify.annotations.NullMarked;
