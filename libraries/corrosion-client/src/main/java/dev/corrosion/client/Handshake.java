package dev.corrosion.client;

import dev.corrosion.CorrosionException;
import dev.corrosion.client.protocol.SessionCodec;
import dev.corrosion.internal.DatabaseNames;
import dev.corrosion.internal.access.TokenFile;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** HTTP request that turns a connection into a session. */
final class Handshake {

    private static final int MAX_HEADER_BYTES = 16 << 10;
    private static final int MAX_ERROR_BYTES = 4 << 10;
    private static final int SWITCHING_PROTOCOLS = 101;
    private static final int BAD_REQUEST = 400;
    private static final int NOT_FOUND = 404;
    private static final int SERVER_ERROR = 500;
    private static final int MISDIRECTED = 421;

    private Handshake() {}

    /** The agent refuses the client, and will do so again. */
    static final class RefusedException extends CorrosionException {

        RefusedException(String message) {
            super(message);
        }
    }

    /**
     * Sends the request and reads the response.
     *
     * @return the token that the agent has made itself, if this user can read it. Without it, a session permits only discovery
     * @throws RefusedException if trying again is pointless
     * @throws IOException if the connection fails or the agent is not ready
     */
    static @Nullable String perform(
            URI agent,
            @Nullable String database,
            @Nullable String token,
            boolean diagnostics,
            InputStream in,
            OutputStream out)
            throws IOException {
        String request =
                "GET " + DatabaseNames.path(database, SessionCodec.PATH) + " HTTP/1.1\r\nHost: " + agent.getAuthority()
                        + "\r\nConnection: Upgrade\r\nUpgrade: " + SessionCodec.PROTOCOL + "\r\n"
                        + (diagnostics ? "Corrosion-Diagnostics: true\r\n" : "")
                        + (token == null ? "" : "Authorization: Bearer " + token + "\r\n") + "\r\n";
        out.write(request.getBytes(StandardCharsets.ISO_8859_1));
        out.flush();
        String head = head(in);
        int status = status(agent, head);
        if (status == SWITCHING_PROTOCOLS) {
            return TokenFile.read(agent, header(head, TokenFile.HEADER).orElse(null));
        }
        String reason = "agent " + agent + " refused the session with status " + status + ": " + error(head, in);
        if (status >= BAD_REQUEST && status < SERVER_ERROR) {
            throw new RefusedException(reason
                    + (database != null && status == NOT_FOUND
                            ? "; the agent must hold the database " + database
                            : remedy(status)));
        }
        throw new IOException(reason);
    }

    private static String remedy(int status) {
        return switch (status) {
            case 401, 403 -> "; set corrosion.agent-token to a token of the agent";
            case MISDIRECTED -> "; use localhost or the IP address of the agent";
            default -> "; the address must be that of corrosion.http.port of an agent of this version";
        };
    }

    /** Reads up to the empty line, byte by byte, since what follows belongs to the session. */
    private static String head(InputStream in) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        int matched = 0;
        while (matched < 4) {
            int next = in.read();
            if (next < 0) {
                throw new EOFException("the connection was closed during the handshake");
            }
            if (bytes.size() == MAX_HEADER_BYTES) {
                throw new IOException("the response is not from an agent");
            }
            bytes.write(next);
            char expected = "\r\n\r\n".charAt(matched);
            matched = next == expected ? matched + 1 : next == '\r' ? 1 : 0;
        }
        return bytes.toString(StandardCharsets.ISO_8859_1);
    }

    private static int status(URI agent, String head) {
        String[] parts = head.split("\\s", 3);
        if (parts.length < 2 || !parts[0].startsWith("HTTP/1.") || !parts[1].matches("\\d{3}")) {
            throw new RefusedException(agent + " is not the HTTP API of an agent");
        }
        return Integer.parseInt(parts[1]);
    }

    /** @param name in lower case */
    private static Optional<String> header(String head, String name) {
        return head.lines()
                .filter(line -> line.toLowerCase(Locale.ROOT).startsWith(name + ":"))
                .map(line -> line.substring(name.length() + 1).strip())
                .findFirst();
    }

    /** Returns the text of the error, which the API sends as {@code {"error": "..."}}. */
    private static String error(String head, InputStream in) throws IOException {
        int length = header(head, "content-length")
                .filter(value -> value.matches("\\d{1,6}"))
                .map(Integer::parseInt)
                .orElse(0);
        String body = new String(in.readNBytes(Math.min(length, MAX_ERROR_BYTES)), StandardCharsets.UTF_8);
        return body.replaceAll("^\\{\"error\":\"(.*)\"}$", "$1");
    }
}
