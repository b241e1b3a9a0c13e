package dev.corrosion.spring.autoconfigure.opening;

import dev.corrosion.CorrosionException;
import dev.corrosion.internal.DataDirectory;
import dev.corrosion.internal.Directories;
import dev.corrosion.internal.LockFile;
import dev.corrosion.node.NodeProvider;
import dev.corrosion.spring.autoconfigure.settings.CorrosionProperties;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Chooses the data directories of applications that share a working directory. The first application gets the default one and
 * records its name there; the others get one beside it that is named after them. Thread-safe.
 */
public final class DataDirectories {

    /** Has the name and the main class of the application that created the default directory, one on each line. */
    private static final String OWNER = "corrosion.db-owner";

    /** Exists beside a database that may have rows of other applications in development mode. */
    private static final String SHARED = "corrosion.db-development";

    private static final int MAX_INSTANCES = 64;

    private final Path first;
    private final Map<String, Path> chosen = new HashMap<>();

    /** Locks that keep other processes from choosing a directory until its node is open. */
    private final Map<Path, LockFile> reservations = new HashMap<>();

    /** @param first the default directory */
    DataDirectories(Path first) {
        this.first = first;
    }

    /** Returns whether the default directory has a database that was not created in development mode. */
    boolean hasOtherDatabase() {
        return Files.exists(first.resolve(CorrosionProperties.DATABASE_FILE)) && !Files.exists(first.resolve(OWNER));
    }

    /** Returns the directory of an application, the same at each call. The first call reserves it. */
    synchronized Path choose(String application, String mainClass) {
        return chosen.computeIfAbsent(Directories.fileName(application), name -> {
            try {
                return find(name, mainClass);
            } catch (IOException e) {
                throw new CorrosionException(
                        "Failed to create a data directory at "
                                + first.toAbsolutePath().normalize() + ": " + e
                                + ". Set corrosion.node.data-directory to a writable directory",
                        e);
            }
        });
    }

    /** Returns the directory that the first instance of an application has or would get. Writes nothing. */
    Path peek(String application, String mainClass) {
        String name = Directories.fileName(application);
        try {
            return mayUseFirst(name, mainClass, named(name)) ? first : named(name);
        } catch (IOException e) {
            throw new CorrosionException("Failed to read " + first.resolve(OWNER) + ": " + e, e);
        }
    }

    private Path named(String name) {
        return first.resolveSibling(first.getFileName() + "-" + name);
    }

    private Path find(String name, String mainClass) throws IOException {
        Path named = named(name);
        // Asked before the reservation, which would keep the owner out, and after it, when no other process can become
        // the owner.
        if (mayUseFirst(name, mainClass, named) && reserve(first)) {
            if (mayUseFirst(name, mainClass, named)) {
                if (!hasOtherDatabase() && !Files.exists(first.resolve(OWNER))) {
                    Files.write(first.resolve(OWNER), List.of(name, mainClass));
                }
                return first;
            }
            release(first);
        }
        for (int instance = 1; instance <= MAX_INSTANCES; instance++) {
            Path directory = instance == 1 ? named : named.resolveSibling(named.getFileName() + "." + instance);
            if (reserve(directory)) {
                return directory;
            }
        }
        throw new CorrosionException(MAX_INSTANCES + " instances of " + name
                + " are running in this working directory. Stop one, or set corrosion.node.data-directory");
    }

    private boolean mayUseFirst(String name, String mainClass, Path named) throws IOException {
        if (!Files.exists(first.resolve(OWNER))) {
            return hasOtherDatabase() || !Files.exists(named);
        }
        List<String> owner = Files.readAllLines(first.resolve(OWNER));
        boolean renamed = !mainClass.isEmpty() && owner.lastIndexOf(mainClass) == 1 && !Files.exists(named);
        return owner.indexOf(name) == 0 || renamed;
    }

    private boolean reserve(Path directory) throws IOException {
        if (reservations.containsKey(directory)) {
            return false;
        }
        Path database = directory.resolve(CorrosionProperties.DATABASE_FILE);
        LockFile lock = LockFile.tryTake(DataDirectory.createFor(database), DataDirectory.RESERVATION);
        if (lock == null) {
            return false;
        }
        reservations.put(directory, lock);
        boolean free = false;
        try {
            free = !NodeProvider.isOpen(database);
            return free;
        } finally {
            if (!free) {
                release(directory);
            }
        }
    }

    /** Ends a reservation, once the lock of the database has taken its place. */
    synchronized void release(Path directory) {
        LockFile lock = reservations.remove(directory);
        try {
            if (lock != null) {
                lock.close();
            }
        } catch (IOException e) {
            throw new CorrosionException("Failed to unlock " + directory + ": " + e, e);
        }
    }

    /** Records that a database meets others in development mode. */
    static void markShared(Path database) throws IOException {
        if (!isShared(database)) {
            Files.writeString(database.resolveSibling(SHARED), "");
        }
    }

    public static boolean isShared(Path database) {
        return Files.exists(database.resolveSibling(SHARED));
    }

    /**
     * Checks that a database may join a configured cluster.
     *
     * @throws CorrosionException if the database was shared in development mode
     */
    public static void requireUnshared(Path database) {
        if (isShared(database)) {
            throw new CorrosionException("The database " + database
                    + " was shared with other applications in development mode, and its rows would overwrite those of the configured cluster. Delete its directory, or set corrosion.node.data-directory to an empty one. To bring the rows along, delete only the file "
                    + database.resolveSibling(SHARED));
        }
    }

    /** Records that a database belongs to a configured cluster. */
    public static void leaveDevelopmentMode(Path database) {
        try {
            if (Files.exists(database.resolveSibling(OWNER))) {
                Files.delete(database.resolveSibling(OWNER));
            }
        } catch (IOException e) {
            throw new CorrosionException("Failed to write to the directory of " + database + ": " + e, e);
        }
    }
}
