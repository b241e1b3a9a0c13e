package dev.corrosion.agent;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Name of this machine. */
final class HostName {

    /** Has the name on Linux. Java would also resolve it, which may take seconds or fail. */
    private static final Path KERNEL = Path.of("/proc/sys/kernel/hostname");

    private HostName() {}

    /** Returns the name without its domain, since the name of a node is one label in DNS. */
    static Optional<String> find() {
        try {
            String name = Files.isReadable(KERNEL)
                    ? String.join("", Files.readAllLines(KERNEL, StandardCharsets.UTF_8))
                    : InetAddress.getLocalHost().getHostName();
            return Optional.of(name.replaceFirst("\\..*", "")).filter(label -> !label.isBlank());
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
