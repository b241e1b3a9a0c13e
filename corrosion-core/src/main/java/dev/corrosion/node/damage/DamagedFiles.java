package dev.corrosion.node.damage;

import dev.corrosion.ActorId;
import dev.corrosion.internal.Directories;
import dev.corrosion.internal.FileMode;
import dev.corrosion.internal.SlicedIo;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A directory beside the database with the files of one damage or loss. Only an operator deletes it. Each step can be repeated after a
 * crash: the directory has another name until all files are in it.
 */
record DamagedFiles(Path database, Path directory) {

    private static final String INFIX = "-damaged-";
    private static final String UNFINISHED = ".partial";

    /** What was found, as a sentence. */
    private static final String FINDING = "finding.txt";

    /** Exists until the node has healed. It has the actor ID of the new database, once there is one. */
    private static final String HEALING = "healing";

    /** The hard link has the WAL even if its first name was removed. */
    private static final List<String> SUFFIXES =
            List.of("-wal", ".wal-link", "-shm", ".shm-link", "-journal", "", ".actor");

    /** Returns the directories of a database, the oldest first. */
    static List<DamagedFiles> list(Path database) throws IOException {
        Pattern name = Pattern.compile(Pattern.quote(database.getFileName() + INFIX) + "[0-9]{1,9}");
        try (Stream<Path> all = Files.list(database.resolveSibling(""))) {
            return all.filter(
                            path -> name.matcher(path.getFileName().toString()).matches())
                    .sorted(Comparator.<Path>comparingInt(
                                    path -> path.toString().length())
                            .thenComparing(path -> path))
                    .map(path -> new DamagedFiles(database, path))
                    .toList();
        }
    }

    /** Moves the files away, and leaves an empty database with the same permissions. */
    static void setAside(Path database, String finding) throws IOException {
        Path staged = stage(database, finding);
        write(staged.resolve(HEALING), "");
        Directories.flushAbove(database);
        finishSettingAside(database);
    }

    /** Completes {@link #setAside} if a crash has interrupted it. */
    static void finishSettingAside(Path database) throws IOException {
        Path staged = staged(database);
        if (!Files.exists(staged.resolve(HEALING))) {
            return;
        }
        Path kept = staged.resolve(database.getFileName());
        for (String suffix : SUFFIXES) {
            if (Files.exists(with(database, suffix)) && !Files.exists(with(kept, suffix))) {
                Files.move(with(database, suffix), with(kept, suffix), StandardCopyOption.ATOMIC_MOVE);
            }
        }
        FileMode.createPrivate(database); // a symbolic link to it stays valid
        if (Files.exists(kept)) {
            FileMode.of(kept).grant(database);
        }
        Files.deleteIfExists(checkRequest(database));
        publish(database);
    }

    /** Keeps a copy of a WAL that has lost its end, since the node is going to overwrite it. */
    static void keepWal(Path database, String finding) throws IOException {
        for (DamagedFiles earlier : list(database)) {
            if (earlier.finding().equals(finding)) {
                return; // the start has failed before
            }
        }
        copyWal(database, finding);
    }

    /** Takes away a WAL that does not belong to the database, with its index, and keeps a copy. */
    static void setWalAside(Path database, String finding) throws IOException {
        copyWal(database, finding);
        for (String suffix : List.of("-shm", ".shm-link", ".wal-link", "-wal")) {
            Files.deleteIfExists(with(database, suffix));
        }
        Directories.flushAbove(database);
    }

    /** Returns the file by which a running node asks the next start for a thorough check. It is empty until a healthy member has answered. */
    static Path checkRequest(Path database) {
        return with(database, ".check");
    }

    private static void copyWal(Path database, String finding) throws IOException {
        Path kept = stage(database, finding).resolve(database.getFileName());
        for (String suffix : List.of("-wal", ".wal-link", ".actor")) {
            if (Files.exists(with(database, suffix))) {
                Files.copy(with(database, suffix), with(kept, suffix), StandardCopyOption.REPLACE_EXISTING);
                Directories.flushFile(with(kept, suffix));
            }
        }
        publish(database);
    }

    private static Path stage(Path database, String finding) throws IOException {
        Path staged = staged(database);
        FileMode.createPrivateDirectory(staged);
        for (String suffix : SUFFIXES) {
            Files.deleteIfExists(with(staged.resolve(database.getFileName()), suffix)); // copies of a failed keepWal
        }
        write(staged.resolve(FINDING), finding);
        return staged;
    }

    private static void publish(Path database) throws IOException {
        Directories.flush(staged(database));
        Directories.flushAbove(database);
        int number = 1;
        while (Files.exists(with(database, INFIX + number))) {
            number++;
        }
        Directories.move(staged(database), with(database, INFIX + number), StandardCopyOption.ATOMIC_MOVE);
    }

    private static Path staged(Path database) {
        return with(database, INFIX + "new" + UNFINISHED);
    }

    static Path with(Path file, String suffix) {
        return file.resolveSibling(file.getFileName() + suffix);
    }

    private static void write(Path file, String text) throws IOException {
        Path partial = with(file, UNFINISHED);
        Files.writeString(partial, text, StandardCharsets.UTF_8);
        Directories.replace(partial, file);
    }

    private static String read(Path file) throws IOException {
        return Files.exists(file) ? new String(SlicedIo.readAll(file), StandardCharsets.UTF_8) : "";
    }

    String finding() throws IOException {
        return read(directory.resolve(FINDING));
    }

    /** Returns the damaged database, which may be empty or missing. */
    Path file() {
        return directory.resolve(database.getFileName());
    }

    boolean isHealing() {
        return Files.exists(directory.resolve(HEALING));
    }

    boolean isHealedBy(ActorId actor) throws IOException {
        return read(directory.resolve(HEALING)).equals(actor.toString());
    }

    void healBy(ActorId actor) throws IOException {
        write(directory.resolve(HEALING), actor.toString());
    }

    /** Ends the healing, and adds its result to the finding. */
    void endHealing(String result) throws IOException {
        if (isHealing()) {
            write(directory.resolve(FINDING), finding() + ". " + result);
            Files.delete(directory.resolve(HEALING));
            Directories.flush(directory);
        }
    }

    String warning() throws IOException {
        return finding() + ". The files are kept in " + directory
                + (isHealing() ? "" : ". Delete that directory to end this warning");
    }
}
