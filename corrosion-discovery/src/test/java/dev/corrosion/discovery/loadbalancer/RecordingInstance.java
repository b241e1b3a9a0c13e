package dev.corrosion.discovery.loadbalancer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.corrosion.discovery.loadbalancer.Script.Fault;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.NullUnmarked;

/** An HTTP/1.1 server on a plain socket, which records the requests that it has read and can fail at any point. */
@NullUnmarked
final class RecordingInstance implements Closeable {

    /** The header with the number of the call. */
    static final String CALL = "x-call";

    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final Duration HEALTHY_BESIDE_FAST = Duration.ofMillis(200);

    /** @param headers by lower-case name, with the values of a repeated one joined */
    record Received(String line, Map<String, String> headers, String body) {
        int call() {
            return Integer.parseInt(headers.get(CALL));
        }
    }

    final List<Received> received = new CopyOnWriteArrayList<>();
    final int port;

    private final Script script;
    private final boolean faulty;
    private final SSLContext tls;
    private final int deadPort;
    private final List<Closeable> open = new CopyOnWriteArrayList<>();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final CountDownLatch stoppedListening = new CountDownLatch(1);
    private ServerSocket server;

    RecordingInstance(Script script, boolean faulty, SSLContext tls, int deadPort) throws IOException {
        this.script = script;
        this.faulty = faulty;
        this.tls = tls;
        this.deadPort = deadPort;
        if (has(Fault.REFUSED)) {
            port = keep(Backend.refusing()).getLocalPort();
            return;
        }
        server = keep(new ServerSocket(0, has(Fault.NO_SYN_ACK) ? 1 : 50, LOOPBACK));
        port = server.getLocalPort();
        if (has(Fault.NO_SYN_ACK)) {
            fillBacklog();
        } else {
            inBackground(() -> {
                try {
                    accept();
                } finally {
                    stoppedListening.countDown();
                }
            });
        }
    }

    private boolean has(Fault fault) {
        return faulty && script.fault() == fault;
    }

    private <T extends Closeable> T keep(T resource) {
        open.add(resource);
        return resource;
    }

    /** Linux drops the SYN of further connections. Other systems may refuse them. */
    private void fillBacklog() {
        try {
            for (int i = 0; i < 8; i++) {
                keep(new Socket()).connect(new InetSocketAddress(LOOPBACK, port), 100);
            }
        } catch (IOException full) {
            // that is the aim
        }
    }

    private interface Task {
        void run() throws IOException, InterruptedException, GeneralSecurityException;
    }

    private static void inBackground(Task task) {
        Thread thread = new Thread(() -> {
            try {
                task.run();
            } catch (IOException | InterruptedException | GeneralSecurityException ended) {
                // the client or the test has closed the socket
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() throws IOException {
        while (true) {
            Socket socket = keep(server.accept());
            inBackground(() -> {
                try (socket) {
                    socket.setTcpNoDelay(true);
                    socket.setSoLinger(true, 0); // closing then resets the connection
                    if (!has(Fault.RESET_BEFORE_REQUEST)) {
                        serve(script.secure() ? tls.getSocketFactory().createSocket(socket, null, false) : socket);
                    }
                }
            });
        }
    }

    private void serve(Socket socket) throws IOException, InterruptedException, GeneralSecurityException {
        InputStream in = new BufferedInputStream(socket.getInputStream());
        OutputStream out = socket.getOutputStream();
        do {
            String line = line(in);
            if (has(Fault.RESET_IN_REQUEST)) {
                return;
            }
            Received request = read(line, in);
            received.add(request);
            if (!works(request)) {
                return;
            }
            byte[] answer = answer(request).getBytes(ISO_8859_1);
            out.write(answer, 0, answer.length - (has(Fault.RESET_IN_ANSWER) ? 1 : 0));
            if (request.headers.containsKey("sec-websocket-key") && !has(Fault.RESET_IN_ANSWER)) {
                in.read(); // until the client closes
                return;
            }
        } while (!has(Fault.RESET_IN_ANSWER) && !has(Fault.RESET_AFTER_ANSWER));
    }

    /** Takes the time of the request, and returns whether there is an answer. */
    private boolean works(Received request) throws IOException, InterruptedException {
        if (script.fault() == Fault.DIES_FROM_REQUEST && script.isMarked(request.call())) {
            die();
            return false;
        } else if (has(Fault.NO_ANSWER)) {
            closed.await();
        } else if (has(Fault.LATE_RESET)) {
            return closed.await(Script.TIMEOUT.toMillis() * 4 / 5, TimeUnit.MILLISECONDS);
        } else if (script.fault() == Fault.FAST_AND_WRONG && !faulty) {
            return !closed.await(HEALTHY_BESIDE_FAST.toMillis(), TimeUnit.MILLISECONDS);
        }
        return !has(Fault.RESET_AFTER_REQUEST);
    }

    /**
     * Stops listening before it closes the connections, as the end of a process does. A closed server socket still takes
     * connections until its thread has left accept(), so a client's own retry could reach the dead instance.
     */
    private void die() throws IOException, InterruptedException {
        server.close();
        stoppedListening.await();
        close();
        Socket placeholder = keep(new Socket()); // nobody else may get the port
        placeholder.setReuseAddress(true);
        placeholder.bind(new InetSocketAddress(LOOPBACK, port));
    }

    private String answer(Received request) throws GeneralSecurityException {
        String key = request.headers.get("sec-websocket-key");
        if (script.fault() == Fault.REDIRECT_TO_DEAD_HOST && script.isMarked(request.call())) {
            String scheme = script.secure() ? "https" : "http";
            return "HTTP/1.1 303 See Other\r\nlocation: " + scheme + "://127.0.0.1:" + deadPort
                    + "/\r\ncontent-length: 0\r\n\r\n";
        } else if (has(Fault.STATUS_503)) {
            return "HTTP/1.1 503 Unavailable\r\ncontent-length: 0\r\n\r\n";
        } else if (key != null) {
            byte[] hash = MessageDigest.getInstance("SHA-1")
                    .digest((key + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11").getBytes(ISO_8859_1));
            return "HTTP/1.1 101 Switching\r\nupgrade: websocket\r\nconnection: upgrade\r\nsec-websocket-accept: "
                    + Base64.getEncoder().encodeToString(hash) + "\r\n\r\n\u0081\u0002ok";
        }
        return "HTTP/1.1 200 OK\r\ncontent-type: text/plain\r\ncontent-length: 2\r\n\r\n"
                + (request.line.startsWith("HEAD") ? "" : "ok");
    }

    private static Received read(String requestLine, InputStream in) throws IOException {
        Map<String, String> headers = new TreeMap<>();
        for (String line = line(in); !line.isEmpty(); line = line(in)) {
            String[] header = line.split(":", 2);
            headers.merge(header[0].toLowerCase(Locale.ROOT), header[1].strip(), (one, other) -> one + ", " + other);
        }
        StringBuilder body = new StringBuilder();
        if (headers.containsKey("transfer-encoding")) {
            int size;
            do {
                size = Integer.parseInt(line(in), 16);
                body.append(new String(in.readNBytes(size), ISO_8859_1)).append(line(in));
            } while (size > 0);
        } else {
            int size = Integer.parseInt(headers.getOrDefault("content-length", "0"));
            body.append(new String(in.readNBytes(size), ISO_8859_1));
            if (body.length() < size) {
                throw new EOFException();
            }
        }
        return new Received(requestLine, headers, body.toString());
    }

    private static String line(InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int c = in.read(); c != '\n'; c = in.read()) {
            if (c < 0) {
                throw new EOFException();
            }
            line.append((char) c);
        }
        return line.toString().strip();
    }

    @Override
    public void close() throws IOException {
        closed.countDown();
        for (Closeable resource : open) {
            resource.close();
        }
    }
}
