package dev.corrosion.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/** Creates the directory of a database. It is often inside a project, where its key and identity would be committed. */
public final class DataDirectory {

    public static final String GIT_IGNORE = ".gitignore";

    /** Name of the {@link LockFile} with which an application in development mode reserves a directory. */
    public static final String RESERVATION = "start";

    private DataDirectory() {}

    /**
     * Creates the directory, and makes Git ignore the node's files in it. One that exists is the user's, and stays as it is.
     *
     * @return the directory
     */
    public static Path createFor(Path database) throws IOException {
        Path file = database.toAbsolutePath();
        Path directory = Objects.requireNonNullElse(file.getParent(), file);
        if (!Files.isDirectory(directory)) { // createDirectories() of Java 17 rejects a link to a directory
            Files.createDirectories(directory);
            Path ignore = directory.resolve(GIT_IGNORE);
            try {
                FileMode.createPrivate(ignore);
                Files.writeString(ignore, patterns(String.valueOf(file.getFileName())));
            } catch (IOException e) {
                // After a full disk, the next start would take the directory for the user's.
                Files.deleteIfExists(ignore);
                Files.delete(directory);
                throw e;
            }
        }
        return directory;
    }

    /** Names the files, since "*" would also hide those that the user puts into a directory such as ./data later. */
    private static String patterns(String database) {
        return String.join(
                "\n",
                "# The data, identity and key of one Corrosion node",
                "/" + GIT_IGNORE,
                "/" + database.replace("[", "\\[") + "*",
                "/" + DatabaseNames.FOLDER + "/",
                "/" + RESERVATION + ".gate",
                "/" + RESERVATION + ".lock",
                "");
    }
}
