package dev.corrosion.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.build.Capability;
import dev.corrosion.build.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LibraryDirectoryTest {

    private static final String OF_ENDED_PROCESS = "corrosion-library-2000000000-1-1";

    private final Path parent;

    LibraryDirectoryTest(@TempDir Path parent) {
        this.parent = parent;
    }

    private Path libraryIn(String directory) throws IOException {
        return Files.createFile(Files.createDirectory(parent.resolve(directory)).resolve("library.dll"));
    }

    @Test
    void deletesThoseOfEndedProcessesEvenIfTheirIdIsUsedAgain() throws IOException {
        libraryIn(OF_ENDED_PROCESS);
        libraryIn("corrosion-library-" + ProcessHandle.current().pid() + "-1-1");

        LibraryDirectory.deleteUnused(parent);

        assertThat(parent).isEmptyDirectory();
    }

    @Test
    void keepsThoseOfRunningProcessesAndOfOtherPrograms() throws IOException {
        List<Path> kept = List.of(
                libraryIn(LibraryDirectory.prefixOf(ProcessHandle.current()) + "1"),
                libraryIn("corrosion-library-notes"),
                Files.createFile(parent.resolve(OF_ENDED_PROCESS)),
                Files.createFile(parent.resolve("netty_quiche42_windows_x86_64123.dll")));

        LibraryDirectory.deleteUnused(parent);

        assertThat(kept).allMatch(Files::exists);
    }

    @Test
    @Needs(Capability.SYMBOLIC_LINKS)
    void followsNoLink() throws IOException {
        Path library = libraryIn("other");
        Files.createSymbolicLink(parent.resolve(OF_ENDED_PROCESS), parent.resolve("other"));

        LibraryDirectory.deleteUnused(parent);

        assertThat(library).exists();
    }
}
