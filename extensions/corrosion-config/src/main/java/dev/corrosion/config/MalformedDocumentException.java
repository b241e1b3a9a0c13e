package dev.corrosion.config;

import dev.corrosion.CorrosionException;
import dev.corrosion.config.ConfigTable.Entry;

/** Thrown when a document of the table cannot be read. The message does not quote the document, which may have secrets. */
final class MalformedDocumentException extends CorrosionException {

    final String key;

    MalformedDocumentException(Entry document, String fault) {
        super("Failed to parse document " + document.describe() + " in table config as " + document.format() + ": "
                + fault);
        this.key = document.key();
    }
}
