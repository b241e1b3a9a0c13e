package dev.corrosion.benchmarks.support;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.springframework.util.StringUtils;

/** HTTP/1.1 on loopback. The JDK's client would take more processor time than the server that it measures. */
public final class HttpConnection implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** Response whose index is the header {@code X-Consul-Index}. */
    public record Response(String index, String body) {}

    private final Socket socket;
    private final InputStream in;

    public HttpConnection(int port) throws IOException {
        this(port, TIMEOUT);
    }

    public HttpConnection(int port, Duration timeout) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(Math.toIntExact(timeout.toMillis()));
        in = new BufferedInputStream(socket.getInputStream(), 1 << 16);
    }

    /** Returns the body of the response to a GET on a connection of its own. */
    public static String fetch(int port, String path) throws IOException {
        try (HttpConnection connection = new HttpConnection(port)) {
            return connection.get(path).body();
        }
    }

    public Response get(String path) throws IOException {
        send("GET", path, "");
        return receive();
    }

    /** Sends a request, whose body must be ASCII. */
    public void send(String method, String path, String body) throws IOException {
        send(method, path, "", body);
    }

    /** Sends a POST with JSON, which must be ASCII. */
    public void post(String path, String json) throws IOException {
        send("POST", path, "Content-Type: application/json\r\n", json);
    }

    private void send(String method, String path, String headers, String body) throws IOException {
        String request = method + " " + path + " HTTP/1.1\r\nHost: localhost\r\n" + headers + "Content-Length: "
                + body.length() + "\r\n\r\n" + body;
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    }

    /** Reads a response, and throws unless its status is 200. */
    public Response receive() throws IOException {
        String status = line();
        String index = "";
        String length = "";
        for (String header = line(); !header.isEmpty(); header = line()) {
            String value = header.substring(header.indexOf(' ') + 1);
            index = StringUtils.startsWithIgnoreCase(header, "x-consul-index:") ? value : index;
            length = StringUtils.startsWithIgnoreCase(header, "content-length:") ? value : length;
        }
        String body = length.isEmpty() ? chunks() : text(Integer.parseInt(length));
        if (!status.startsWith("HTTP/1.1 200")) {
            throw new IOException("the server answered " + status + ": " + body);
        }
        return new Response(index, body);
    }

    /** Reads a response that has no end, up to a line that begins with this text. Returns the lines before it. */
    public String receiveUntil(String start) throws IOException {
        StringBuilder before = new StringBuilder();
        for (String line = line(); !line.startsWith(start); line = line()) {
            if (line.startsWith("HTTP/1.1 ") && !line.startsWith("HTTP/1.1 200")) {
                throw new IOException("the server answered " + line);
            }
            before.append(line);
        }
        return before.toString();
    }

    private String chunks() throws IOException {
        StringBuilder body = new StringBuilder();
        int length;
        do {
            length = Integer.parseInt(line(), 16);
            body.append(text(length));
            line();
        } while (length > 0);
        return body.toString();
    }

    private String text(int length) throws IOException {
        return new String(in.readNBytes(length), StandardCharsets.ISO_8859_1);
    }

    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int c = in.read(); c != '\n'; c = in.read()) {
            if (c < 0) {
                throw new EOFException("the server closed the connection");
            }
            line.append((char) c);
        }
        return line.toString().strip();
    }

    /** Makes {@link #close} leave no socket in the system's table, which a node searches for each new local connection. */
    public void resetOnClose() throws IOException {
        socket.setSoLinger(true, 0);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
