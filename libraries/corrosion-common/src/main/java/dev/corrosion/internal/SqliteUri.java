package dev.corrosion.internal;

import java.net.URI;
import java.nio.file.Path;

/** Names a file in the form to which parameters of SQLite can be added. */
public final class SqliteUri {

    private SqliteUri() {}

    public static String of(Path file) {
        return of(file.toUri());
    }

    /** Java makes the server of a Windows share the authority. SQLite refuses that, and wants it in the path. */
    static String of(URI file) {
        String server = file.getRawAuthority();
        return "file://" + (server == null ? "" : "//" + server) + file.getRawPath();
    }
}
