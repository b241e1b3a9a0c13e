/**
 * Command line for operators.
 *
 * <p>The session protocol has no operation for {@code corrosion reload}, so {@code ReloadCommand} sends an HTTP
 * request. It uses {@code HttpURLConnection}, because {@code HttpClient} would start a thread and set up TLS for this
 * one request.
 */
@Internal
@NullMarked
package dev.corrosion.cli;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
