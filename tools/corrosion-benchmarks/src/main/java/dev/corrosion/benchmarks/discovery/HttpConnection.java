package dev.corrosion.benchmarks.discovery;

import dev.corrosion.benchmarks.support.BenchmarkException;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** HTTP/1.1 on loopback. The JDK's client would take more processor time than the server that it measures. */
final class HttpConnection implements AutoCloseable {

    private static final int TIMEOUT_MILLIS = 120_000;

    /** @param index the header {@code X-Consul-Index} */
    record Response(String index, String body) {}

    private final Socket socket;
    private final InputStream in;

    HttpConnection(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        in = new BufferedInputStream(socket.getInputStream(), 1 << 16);
    }

    Response get(String path) throws IOException {
        send("GET", path, "");
        return receive();
    }

    /** @param body ASCII */
    void send(String method, String path, String body) throws IOException {
        String request = method + " /v1/" + path + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + body.length()
                + "\r\n\r\n" + body;
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    }

    Response receive() throws IOException {
        String status = line();
        String index = "";
        String length = "";
        for (String header = line(); !header.isEmpty(); header = line()) {
            String value = header.substring(header.indexOf(' ') + 1);
            index = header.startsWith("x-consul-index:") ? value : index;
            length = header.startsWith("content-length:") ? value : length;
        }
        String body = length.isEmpty() ? chunks() : text(Integer.parseInt(length));
        if (!status.startsWith("HTTP/1.1 200")) {
            throw new BenchmarkException("a node answered " + status + ": " + body);
        }
        return new Response(index, body);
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
                throw new EOFException("a node closed the connection");
            }
            line.append((char) c);
        }
        return line.toString().strip();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
