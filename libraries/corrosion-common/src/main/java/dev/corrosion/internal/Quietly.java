package dev.corrosion.internal;

import org.jspecify.annotations.Nullable;

/** Closes sockets, statements and files whose failure to close loses nothing, and must not stop the rest of a cleanup. */
public final class Quietly {

    private static final NodeLog log = new NodeLog(Quietly.class);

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
