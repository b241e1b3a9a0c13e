package dev.corrosion.spring.autoconfigure.settings;

import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.internal.LibraryDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.SpringProperties;
import org.springframework.util.FileSystemUtils;

/**
 * A run with {@code -Dspring.context.exit=onRefresh}, by which a build creates the class archive of an image. It gets private nodes in a
 * temporary directory. The JVM halts before any {@code Lifecycle} bean starts, so no server, bridge or backup needs to be switched off.
 */
public final class TrainingRun {

    private static final String SQLITE_DIRECTORY = "org.sqlite.tmpdir";

    private static @Nullable Path directory;

    private TrainingRun() {}

    public static boolean isActive() {
        return isOnRefresh(DefaultLifecycleProcessor.EXIT_PROPERTY_NAME);
    }

    public static boolean isOnRefresh(String property) {
        return DefaultLifecycleProcessor.ON_REFRESH_VALUE.equalsIgnoreCase(SpringProperties.getProperty(property));
    }

    /** Makes a node private in a training run. It needs no credentials of the cluster, but has a secret so that their classes are loaded. */
    public static CorrosionOptions.Builder confine(CorrosionOptions.Builder options, String name) {
        if (!isActive()) {
            return options;
        }
        return options.database(directory().resolve(name).resolve(CorrosionProperties.DATABASE_FILE))
                .bootstrap(List.of())
                .host("127.0.0.1")
                .advertisedHost(null)
                .networks(List.of())
                .port(0)
                .secret(UUID.randomUUID().toString())
                .acceptedSecrets(List.of())
                .certificates(null)
                .revoked(List.of())
                .revokedFile(null)
                .writeRules(List.of())
                .waitForSync(null);
    }

    /** Also takes SQLite's native library, which the driver would delete only at an orderly exit. */
    private static synchronized Path directory() {
        if (directory == null) {
            try {
                Path parent = Path.of(System.getProperty(SQLITE_DIRECTORY, System.getProperty("java.io.tmpdir")));
                directory = Files.createTempDirectory(parent, "corrosion-training-");
            } catch (IOException e) {
                throw new CorrosionException(
                        "Failed to create a directory for the training run; set java.io.tmpdir to a writable one: " + e,
                        e);
            }
            if (!LibraryDirectory.OUTLIVES_PROCESS) { // no later process would look for it here
                System.setProperty(SQLITE_DIRECTORY, directory.toString());
            }
            Runtime.getRuntime().addShutdownHook(new Thread(TrainingRun::deleteFiles)); // for a start that fails
        }
        return directory;
    }

    /** Deletes the files of the nodes, which must be closed. */
    public static synchronized void deleteFiles() {
        if (directory != null) {
            FileSystemUtils.deleteRecursively(directory.toFile());
        }
    }
}
