/**
 * Formats of the data of COPY.
 *
 * <p>{@code LineEncoder} writes CSV exactly as PostgreSQL does, with the delimiter, quote, escape and NULL text that
 * the client chose. The command line's {@code CsvRecords} quotes text so that {@code corrosion import} and spreadsheets
 * read it back. The two have too little in common to share a writer.
 */
@Internal
@NullMarked
package dev.corrosion.postgres.copy;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
