package dev.corrosion.build;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/** Something that a test {@link Needs}, and that some machines lack. Each is tried, and not derived from the name of the system. */
public enum Capability {

    /** Files have Unix modes and numeric owners. Windows has neither. */
    UNIX_FILES(file -> FileSystems.getDefault().supportedFileAttributeViews().contains("unix")),

    /** Files have inodes, so they can be moved and deleted while they are open. Windows locks them instead. */
    INODES(file -> Files.readAttributes(file, BasicFileAttributes.class).fileKey() != null),

    /** This user may create symbolic links, which on Windows takes a privilege. */
    SYMBOLIC_LINKS(file -> {
        Files.delete(Files.createSymbolicLink(file.resolveSibling(file.getFileName() + ".link"), file));
        return true;
    }),

    /** This user may give a file to another one, as root may. */
    CHANGING_OWNERS(file -> {
        Files.setAttribute(file, "unix:uid", (int) Files.getAttribute(file, "unix:uid") + 1);
        return true;
    }),

    /** This user may start a process as {@link OtherUser}, as root may on Linux. */
    OTHER_USERS(file -> has("/proc/self/net/tcp") && OtherUser.canRun()),

    /** {@code /proc} lists the TCP sockets of the machine with their users. */
    SOCKET_TABLES(file -> has("/proc/self/net/tcp")),

    /** All of 127.0.0.0/8 belongs to this machine. macOS has only 127.0.0.1. */
    LOOPBACK_NETWORK(file -> {
        new ServerSocket(0, 1, InetAddress.getByAddress(new byte[] {127, 9, 9, 9})).close();
        return true;
    }),

    /** A UDP socket for all addresses can let another one have its port for one address. On Windows, Java binds it exclusively. */
    SHARED_UDP_PORTS(file -> {
        try (DatagramChannel all = DatagramChannel.open().bind(null);
                DatagramChannel one = DatagramChannel.open()) {
            all.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            one.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            one.bind(new InetSocketAddress(
                    InetAddress.getLoopbackAddress(), all.socket().getLocalPort()));
            return true;
        }
    }),

    /** The loopback interface has the address ::1, which many containers lack. */
    IPV6(file -> {
        new ServerSocket(0, 1, InetAddress.getAllByName("::1")[0]).close();
        return true;
    }),

    /** A POSIX shell runs commands, among them {@code kill}. */
    POSIX_SHELL(file -> has("/bin/sh")),

    /** {@code /proc} lists the threads of processes. */
    PROC(file -> has("/proc/self/task")),

    /** A C compiler and the headers of the C library are installed. */
    C_COMPILER(file -> has("/usr/bin/cc") && has("/usr/include/unistd.h")),

    /** {@code /dev/full} fails each write like a full disk. */
    FULL_DEVICE(file -> has("/dev/full"));

    private interface Trial {
        boolean succeedsWith(Path temporaryFile) throws IOException;
    }

    @SuppressWarnings("ImmutableEnumChecker") // the trials have no state
    private final Trial trial;

    Capability(Trial trial) {
        this.trial = trial;
    }

    /** Returns whether the system has a file of Unix. On Windows, such a path is only a name on the current drive. */
    private static boolean has(String path) {
        return Path.of(path).isAbsolute() && Files.exists(Path.of(path));
    }

    public boolean isPresent() {
        try {
            Path file = Files.createTempFile("capability", "");
            try {
                return trial.succeedsWith(file);
            } finally {
                Files.delete(file);
            }
        } catch (IOException | UnsupportedOperationException e) {
            return false;
        }
    }
}
