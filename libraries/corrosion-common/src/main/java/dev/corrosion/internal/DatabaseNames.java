package dev.corrosion.internal;

import java.nio.file.Path;
import java.util.Collection;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Names of databases, and where nodes and clients find a named one. */
public final class DatabaseNames {

    /** Name of the database that all nodes of a cluster hold. */
    public static final String GLOBAL = "global";

    /** Name of the file of a database in its directory. */
    public static final String FILE = "corrosion.db";

    /** File beside a named database that exists until the database has the data of its holders. */
    public static final String INCOMPLETE = "incomplete";

    /** Name of the entry of {@code __corrosion_meta} that says which database a file is of, and so each backup of it. */
    public static final String LABEL = "database";

    /** Table of the global database that lists the holders of the named ones. */
    public static final String HOLDERS = "named_database_holders";

    /** The tables that all applications with named databases share. */
    public static final Set<String> TABLES = Set.of(HOLDERS, "named_database_moves");

    /** Beginning of the paths of the HTTP API for a database, which is followed by its name. */
    public static final String PATH = "/v1/databases/";

    /** What a name must be, to complete a sentence. */
    public static final String RULE =
            "must begin with a letter from a to z, and have at most 40 such letters, digits, - and _";

    /** Beginning of the error for a database that a node does not hold. */
    public static final String NOT_HELD = "this node does not hold the database ";

    /** Folder of a data directory that has the named databases. */
    public static final String FOLDER = "databases";

    private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9_-]{0,39}");

    private DatabaseNames() {}

    /** Returns whether a name is valid. Names become parts of file names, URLs and tags. */
    public static boolean isValid(String name) {
        return NAME.matcher(name).matches();
    }

    /** Returns the directory of a named database in a data directory. */
    public static Path directory(Path data, String name) {
        return data.resolve(FOLDER).resolve(name);
    }

    /** Returns the name of the database if a path has the form of {@link #directory}, or else null. */
    public static @Nullable String ofDirectory(Path directory) {
        String name = String.valueOf(directory.getFileName());
        return isValid(name) && !name.equals(GLOBAL) && directory.endsWith(Path.of(FOLDER, name)) ? name : null;
    }

    /** Returns what a command in a message needs to select the database of a file: " --database NAME", or nothing for the global one. */
    public static String option(Path file) {
        String name = ofDirectory(file.resolveSibling(""));
        return name == null ? "" : " --database " + name;
    }

    /**
     * Returns a path of the HTTP API for a database. The name is part of the path, so that a server that knows no names refuses
     * it. It would ignore a header or a parameter.
     *
     * @param database null for the global one
     * @param path path for the global database, which begins with {@code /v1/}
     */
    public static String path(@Nullable String database, String path) {
        return database == null ? path : PATH + database + path.substring("/v1".length());
    }

    /** Returns the error for a client that wants a database which a node does not hold. */
    public static String notHeld(String name, Collection<String> held) {
        return NOT_HELD + (isValid(name) ? name : "of that name") + ", only "
                + Stream.concat(Stream.of(GLOBAL), held.stream().sorted()).collect(Collectors.joining(", "))
                + ": use a node that holds it, or add it to corrosion.database.held of this one";
    }
}
