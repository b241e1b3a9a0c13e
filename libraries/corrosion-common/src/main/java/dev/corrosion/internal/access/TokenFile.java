package dev.corrosion.internal.access;

import dev.corrosion.Corrosion;
import dev.corrosion.internal.FileMode;
import dev.corrosion.internal.NodeInternals;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A random token that a node has made for a server without configured tokens. Its file is private and lies beside the database, so
 * whoever can read it can read the tables anyway.
 */
public record TokenFile(Path path, String secret) {

    /** Header of a response that tells a local client where the token is. */
    public static final String HEADER = "corrosion-token-file";

    private static final Logger log = LoggerFactory.getLogger(TokenFile.class);

    private static final int BYTES = 24;
    private static final int MAX_LENGTH = 64;

    /**
     * Returns a token that stays the same after a restart, since people type it.
     *
     * @param server name of the server, which ends the name of the file
     * @return null if there is no file, so that the server must refuse those who need the token
     */
    public static @Nullable TokenFile lasting(Corrosion node, String server) {
        return open(node, server, "", true);
    }

    /**
     * Returns a new token that begins with the number of its port, for clients that {@linkplain #read send it without being asked}.
     * So another program can get only a token that is useless: that of the port which it has taken over.
     */
    static @Nullable TokenFile forPort(Corrosion node, String server, int port) {
        return open(node, server, port + "-", false);
    }

    private static @Nullable TokenFile open(Corrosion node, String server, String prefix, boolean lasting) {
        if (!NodeInternals.of(node).isLocal()) {
            return null; // a mock has no directory
        }
        Path file = Path.of(node.status().database().toAbsolutePath().normalize() + ".token-" + server);
        try {
            boolean isPrivate = Files.exists(file) && FileMode.of(file).equals(FileMode.PRIVATE);
            String kept = lasting && isPrivate ? secret(file, prefix) : null;
            return new TokenFile(file, kept == null ? create(file, prefix) : kept);
        } catch (IOException e) {
            String problem = "the token file " + file + " could not be written (" + e
                    + "), so nobody has that token: correct this and restart, or set corrosion.http.tokens";
            log.warn("The node goes on, but {}", problem);
            NodeInternals.of(node).reportIncident("token-" + server, problem);
            return null;
        }
    }

    private static String create(Path file, String prefix) throws IOException {
        byte[] random = new byte[BYTES];
        new SecureRandom().nextBytes(random);
        String secret = prefix + HexFormat.of().formatHex(random);
        Files.deleteIfExists(file); // others may have it open
        FileMode.createPrivate(file);
        Files.writeString(file, secret + "\n");
        return secret;
    }

    private static @Nullable String secret(Path file, String prefix) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            String text = new String(in.readNBytes(MAX_LENGTH), StandardCharsets.ISO_8859_1).strip();
            return text.matches(prefix + "[0-9a-f]{" + 2 * BYTES + "}") ? text : null;
        }
    }

    /** Returns the value of {@link #HEADER}. */
    public String header() {
        return URLEncoder.encode(path.toString(), StandardCharsets.UTF_8);
    }

    /**
     * Returns the token that a server on this machine has named in {@link #HEADER}; null if this user cannot read it. The server is
     * not trusted, so it gets nothing but a token for its own port.
     */
    public static @Nullable String read(URI server, @Nullable String header) {
        try {
            if (header == null || !InetAddress.getByName(server.getHost()).isLoopbackAddress()) {
                return null;
            }
            String name = URLDecoder.decode(header, StandardCharsets.UTF_8);
            boolean isShare = name.matches("[/\\\\]{2}.*"); // Windows would log in to that machine
            return !isShare && Files.isRegularFile(Path.of(name))
                    ? secret(Path.of(name), server.getPort() + "-")
                    : null;
        } catch (IOException | IllegalArgumentException e) {
            return null; // the server then refuses what needs the token, and says why
        }
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return path.toString();
    }
}
