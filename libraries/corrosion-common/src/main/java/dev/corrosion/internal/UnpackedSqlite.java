package dev.corrosion.internal;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;

/**
 * Deletes the copy of its native library that SQLite's driver has unpacked for this process. The driver does that only at an
 * orderly exit, so each kill would leave one. A library that is loaded needs its file no longer, and Netty deletes its own, too.
 */
public final class UnpackedSqlite {

    private static final String SUFFIX = "-libsqlitejdbc.so";

    /** The random part of the name belongs to one process, so a file that this one has mapped is of use to no other. */
    private static final Pattern NAME = Pattern.compile("sqlite-[\\d.]+-[-0-9a-f]{36}-libsqlitejdbc\\.so");

    private static final AtomicBoolean DONE = new AtomicBoolean();

    private UnpackedSqlite() {}

    /**
     * Deletes the copy at the first call. Only Linux tells which one it is.
     *
     * @param connection any connection of the driver, which shows that the library is loaded
     * @return the connection
     */
    public static Connection deleteAfter(Connection connection) {
        if (!DONE.getAndSet(true)) {
            try {
                Path directory = Path.of(System.getProperty("org.sqlite.tmpdir", System.getProperty("java.io.tmpdir")));
                for (String name : mapped()) {
                    Files.deleteIfExists(directory.resolve(name));
                    Files.deleteIfExists(directory.resolve(name + ".lck"));
                }
            } catch (IOException | InvalidPathException leftToTheDriver) {
                // it deletes the files at the exit
            }
        }
        return connection;
    }

    /** Looks for the end of the name first: a starting JVM needs milliseconds to match a pattern against all mappings. */
    private static Set<String> mapped() throws IOException {
        String maps = Files.readString(Path.of("/proc/self/maps"), StandardCharsets.ISO_8859_1);
        Set<String> names = new HashSet<>();
        for (int at = maps.indexOf(SUFFIX); at >= 0; at = maps.indexOf(SUFFIX, at + 1)) {
            String name = maps.substring(maps.lastIndexOf('/', at) + 1, at + SUFFIX.length());
            if (NAME.matcher(name).matches()) {
                names.add(name);
            }
        }
        return names;
    }
}
