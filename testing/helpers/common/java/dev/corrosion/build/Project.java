package dev.corrosion.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The folders of the checkout, for tests that read the manual or other modules. */
public final class Project {

    /** The folder with the parent pom. Tests run in the folder of their module, which is below it. */
    public static final Path ROOT = Stream.iterate(Path.of("").toAbsolutePath(), Path::getParent)
            .filter(folder -> Files.isDirectory(folder.resolve(".mvn")))
            .findFirst()
            .orElseThrow();

    private static final Pattern MODULE = Pattern.compile("<module>(.*)</module>");

    private Project() {}

    /** Returns the folders of all modules. */
    public static List<Path> modules() throws IOException {
        return MODULE.matcher(Files.readString(ROOT.resolve("pom.xml")))
                .results()
                .map(module -> ROOT.resolve(module.group(1)))
                .toList();
    }
}
