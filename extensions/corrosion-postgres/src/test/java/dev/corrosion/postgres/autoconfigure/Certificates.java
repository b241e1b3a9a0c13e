package dev.corrosion.postgres.autoconfigure;

import dev.corrosion.internal.FileMode;
import dev.corrosion.tls.Tls;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Base64;

/** Authority with a server and a client, created by the tool of the core. */
final class Certificates {

    private final Path directory;

    Certificates(Path directory) {
        this.directory = directory;
        run("ca", "--out", directory.resolve("ca").toString());
        run(
                "node",
                "--ca",
                directory.resolve("ca").toString(),
                "--out",
                directory.resolve("server").toString());
        run(
                "node",
                "--ca",
                directory.resolve("ca").toString(),
                "--out",
                directory.resolve("client").toString());
    }

    private static void run(String... arguments) {
        int code =
                new Tls(Clock.systemUTC(), new PrintStream(OutputStream.nullOutputStream()), System.err).run(arguments);
        if (code != 0) {
            throw new IllegalStateException("exit code " + code);
        }
    }

    Path authority() {
        return directory.resolve("ca").resolve("ca.crt");
    }

    Path certificate(String owner) {
        return directory.resolve(owner).resolve("node.crt");
    }

    Path key(String owner) {
        return directory.resolve(owner).resolve("node.key");
    }

    /** Returns the key in the format that the JDBC driver reads. */
    Path binaryKey(String owner) throws IOException {
        String pem = Files.readString(key(owner)).replaceAll("-----[^-]+-----|\\s", "");
        Path file = directory.resolve(owner + ".pk8");
        FileMode.createPrivate(file);
        return Files.write(file, Base64.getDecoder().decode(pem));
    }
}
