/** The diagnosis that the command line, health and the console show. Internal to these modules; it may change. */
@NullMarked
package dev.corrosion.client.diagnosis;

import org.jspecify.annotations.NullMarked;
