package dev.corrosion.simulation.simulator;

import dev.corrosion.store.DiskDamage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;

/** Changes the files of a stopped machine, by seed. */
public final class DiskFaults {

    private static final int SECTOR = 512;

    /** The files that hold data come up more often than the others. */
    private static final List<String> LIKELY = List.of("", "", "", "-wal", "-wal", ".actor");

    private final Random random;

    public DiskFaults(Random random) {
        this.random = random;
    }

    /** A fault, and whether a file that it has left can tell of it. */
    public record Done(String story, boolean leavesTrace) {}

    /**
     * Damages the files of a stopped machine.
     *
     * @param earlier the files of the machine at an earlier time
     * @param alone whether all other nodes are intact and have the same versions of it, so that the first one which it meets can tell it that it was set back
     */
    public Done strike(Machine machine, Path database, List<Machine.Backup> earlier, boolean alone) {
        if (random.nextInt(8) == 0) {
            // Otherwise the operator removes the files that docs/operating/operations.md names.
            machine.rollBack(earlier.stream()
                    .filter(copy -> alone || !copy.file().toString().endsWith(".actor"))
                    .toList());
            return new Done("set back the volume", false);
        }
        List<Path> all = machine.backUp().stream().map(Machine.Backup::file).toList();
        Path file = DiskDamage.beside(database, LIKELY.get(random.nextInt(LIKELY.size())));
        if (!Files.exists(file) || random.nextInt(6) == 0) {
            file = all.get(random.nextInt(all.size()));
        }
        try {
            return new Done(
                    change(file, earlier) + " "
                            + machine.file().resolveSibling("").relativize(file),
                    true);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String change(Path file, List<Machine.Backup> earlier) throws IOException {
        int size = (int) Files.size(file);
        int kind = random.nextInt(4);
        Machine.Backup before = earlier.stream()
                .filter(copy -> copy.file().equals(file))
                .findFirst()
                .orElse(null);
        if (kind == 0 && size > 0) {
            int left = random.nextInt(3) == 0 ? 0 : random.nextInt(size);
            DiskDamage.truncate(file, left);
            return "cut to " + left + " bytes";
        } else if (kind == 1 && size > 0) {
            int bytes = List.of(SECTOR, DiskDamage.PAGE, 4 * DiskDamage.PAGE).get(random.nextInt(3));
            int from = random.nextInt(size) / bytes * bytes;
            DiskDamage.zero(file, from, bytes);
            return "zero " + bytes + " bytes at " + from + " of";
        } else if (kind == 2 && before != null) {
            Files.write(file, before.content());
            return "put back";
        }
        Files.delete(file);
        return "remove";
    }
}
