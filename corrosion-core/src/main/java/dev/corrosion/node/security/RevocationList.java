package dev.corrosion.node.security;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.TextFile;
import dev.corrosion.internal.OpeningException;
import dev.corrosion.internal.OpeningException.Reason;
import dev.corrosion.internal.SlicedIo;
import dev.corrosion.store.sqlite.SqlErrors;
import dev.corrosion.transport.identity.Revocations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Revoked nodes and certificates from the options and from the configured file. */
public final class RevocationList {

    /** Enough for the maximum number of entries, each with a comment. */
    private static final long MAX_BYTES = 4L << 20;

    private RevocationList() {}

    /**
     * Reads the list, including the file.
     *
     * @throws CorrosionException if the file cannot be read, an entry is invalid, or this node is revoked
     */
    public static Revocations read(CorrosionOptions options, ActorId self) {
        List<String> entries = new ArrayList<>(options.revoked());
        Path file = options.revokedFile();
        if (file != null) {
            entries.addAll(lines(file));
        }
        try {
            Revocations revoked = Revocations.parse(entries);
            if (revoked.actors().contains(self)) {
                throw new OpeningException(
                        Reason.CERTIFICATES,
                        "this node itself, actor " + self
                                + ", has been revoked (corrosion.security.revoked) and is excluded from the cluster."
                                + " If that is a mistake, remove it from the list. Otherwise give it new certificates, and "
                                + SqlErrors.START_ANEW);
            }
            return revoked;
        } catch (IllegalArgumentException e) {
            throw new OpeningException(
                    Reason.CERTIFICATES,
                    "the revocation list (corrosion.security.revoked" + (file == null ? "" : " and " + file)
                            + ") is invalid: " + e.getMessage(),
                    e);
        }
    }

    private static List<String> lines(Path file) {
        try {
            if (Files.size(file) > MAX_BYTES) {
                throw new CorrosionException(
                        file + " is larger than " + MAX_BYTES + " bytes: is it the revocation list?");
            }
            return TextFile.read(SlicedIo.readAll(file), file.toString())
                    .lines()
                    .map(line -> TextFile.strip(line.split("#", 2)[0]))
                    .filter(entry -> !entry.isEmpty())
                    .toList();
        } catch (IOException e) {
            String why = e instanceof NoSuchFileException ? "the file does not exist" : String.valueOf(e.getMessage());
            throw new CorrosionException(
                    "the revocation list in " + file + " cannot be read: " + why
                            + ". Provide it, empty if nothing is revoked, or correct corrosion.security.revoked-file",
                    e);
        }
    }
}
