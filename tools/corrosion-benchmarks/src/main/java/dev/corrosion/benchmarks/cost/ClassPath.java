package dev.corrosion.benchmarks.cost;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;

/** Class path of this program with another build of the core. The program is a jar with nested jars, which are unpacked. */
record ClassPath(List<String> entries) {

    private static final String LIBRARIES = "BOOT-INF/lib/";
    private static final String CLASSES = "BOOT-INF/classes/";
    private static final String CORE = "corrosion-core";

    /** @param target empty directory for what is unpacked */
    static ClassPath ofThisProgram(Path target) throws IOException {
        String path = System.getProperty("java.class.path");
        if (path.contains(File.pathSeparator)) {
            return new ClassPath(List.of(path.split(File.pathSeparator)));
        }
        try (ZipFile jar = new ZipFile(path)) {
            for (ZipEntry entry :
                    jar.stream().filter(entry -> !entry.isDirectory()).toList()) {
                String name = entry.getName();
                if (name.startsWith(LIBRARIES) || name.startsWith(CLASSES)) {
                    Path file = target.resolve(name);
                    Files.createDirectories(file.getParent());
                    try (InputStream in = jar.getInputStream(entry)) {
                        Files.copy(in, file);
                    }
                }
            }
        }
        try (Stream<Path> libraries = Files.list(target.resolve(LIBRARIES))) {
            return new ClassPath(Stream.concat(Stream.of(target.resolve(CLASSES)), libraries.sorted())
                    .map(Path::toString)
                    .toList());
        }
    }

    /** @param core jar of the core; null for that of this program */
    String with(@Nullable Path core) {
        return core == null
                ? String.join(File.pathSeparator, entries)
                : Stream.concat(
                                Stream.of(core.toAbsolutePath().toString()),
                                entries.stream().filter(entry -> !entry.contains(CORE)))
                        .collect(Collectors.joining(File.pathSeparator));
    }
}
