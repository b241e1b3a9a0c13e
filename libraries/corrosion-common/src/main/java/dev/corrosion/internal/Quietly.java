package dev.corrosion.internal;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Closes sockets, statements and files whose failure to close loses nothing, and must not stop the rest of a cleanup. */
public final class Quietly {

    private static final Logger log = LoggerFactory.getLogger(Quietly.class);

    private Quietly() {}

    public static void close(@Nullable AutoCloseable resource) {
        if (resource != null) {
            try {
                resource.close();
            } catch (Exception e) {
                log.debug("Failed to close a {}: {}", resource.getClass().getSimpleName(), e.toString());
            }
        }
    }
}
