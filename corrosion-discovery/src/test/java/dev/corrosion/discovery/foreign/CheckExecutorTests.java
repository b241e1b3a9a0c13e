package dev.corrosion.discovery.foreign;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckExecutorTests {

    private static final Duration INTERVAL = Duration.ofSeconds(30);

    /** Shorter than the timeout, as Consul allows. */
    private static final Duration SHORT_INTERVAL = Duration.ofSeconds(1);

    private static final Pattern REDIRECT = Pattern.compile("/(30.)\\?to=(.*)");
    private static final Duration LONG_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration SHORT_TIMEOUT = Duration.ofMillis(300);

    private final CheckExecutor executor = new CheckExecutor();

    @AfterEach
    void stop() {
        executor.stop();
    }

    @Test
    void mapsHttpStatusToCheckStatus() throws Exception {
        CountDownLatch stopped = new CountDownLatch(1);
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            String path = exchange.getRequestURI().getPath();
            if (path.equals("/never")) {
                try {
                    stopped.await();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }
            boolean authorized = "token".equals(exchange.getRequestHeaders().getFirst("X-Key"));
            exchange.sendResponseHeaders(authorized ? Integer.parseInt(path.substring(1)) : 400, -1);
            exchange.close();
        });
        server.start();
        try {
            String root = "http://127.0.0.1:" + server.getAddress().getPort();
            assertThat(http(root + "/204", LONG_TIMEOUT).status()).isEqualTo(CheckStatus.PASSING);
            assertThat(http(root + "/429", LONG_TIMEOUT).status()).isEqualTo(CheckStatus.WARNING);
            assertThat(http(root + "/302", LONG_TIMEOUT).status()).isEqualTo(CheckStatus.CRITICAL);
            assertThat(http(root + "/503", LONG_TIMEOUT)).satisfies(result -> {
                assertThat(result.status()).isEqualTo(CheckStatus.CRITICAL);
                assertThat(result.output()).isEqualTo("GET " + root + "/503: 503");
            });
            assertThat(http(root + "/never", SHORT_TIMEOUT).status()).isEqualTo(CheckStatus.CRITICAL);
        } finally {
            stopped.countDown();
            server.stop(0);
        }
    }

    @Test
    void followsRedirectsWithAppropriateMethodAndHeaders() throws Exception {
        List<String> seen = new CopyOnWriteArrayList<>();
        HttpServer server = server(exchange -> {
            String path = exchange.getRequestURI().toString();
            Headers headers = exchange.getRequestHeaders();
            seen.add(exchange.getRequestMethod() + " " + path + " host=" + headers.getFirst("Host") + " key="
                    + headers.getFirst("X-Key") + " auth=" + headers.getFirst("Authorization") + " body="
                    + new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            Matcher redirect = REDIRECT.matcher(path);
            if (redirect.matches()) {
                exchange.getResponseHeaders().add("Location", redirect.group(2));
            }
            exchange.sendResponseHeaders(redirect.matches() ? Integer.parseInt(redirect.group(1)) : 200, -1);
            exchange.close();
        });
        int port = server.getAddress().getPort();
        try {
            Map<String, String> headers =
                    Map.of("Host", "shop.example", "X-Key", "a, b", "Authorization", "Basic eA==");
            assertThat(execute(port, "/302?to=/login", "GET", headers).status()).isEqualTo(CheckStatus.PASSING);
            assertThat(execute(port, "/307?to=/again", "PUT", headers).status()).isEqualTo(CheckStatus.PASSING);
            assertThat(execute(port, "/303?to=http://localhost:" + port + "/other", "POST", headers)
                            .status())
                    .isEqualTo(CheckStatus.PASSING);
            String same = " host=shop.example key=a, b auth=Basic eA== body=";
            assertThat(seen)
                    .containsExactly(
                            "GET /302?to=/login" + same + "hello",
                            "GET /login" + same,
                            "PUT /307?to=/again" + same + "hello",
                            "PUT /again" + same + "hello",
                            "POST /303?to=http://localhost:" + port + "/other" + same + "hello",
                            "GET /other host=localhost:" + port + " key=a, b auth=null body=");
            assertThat(execute(port, "/302?to=ftp://localhost/", "GET", Map.of())
                            .output())
                    .contains("not an http or https URL");
        } finally {
            server.stop(0);
        }
    }

    @Test
    void redirectLoopIsCritical() throws Exception {
        AtomicInteger requests = new AtomicInteger();
        HttpServer server = server(exchange -> {
            requests.incrementAndGet();
            exchange.getResponseHeaders().add("Location", "/");
            exchange.sendResponseHeaders(302, -1);
            exchange.close();
        });
        try {
            CheckExecutor.Result result = execute(server.getAddress().getPort(), "/", "GET", Map.of());
            assertThat(result.status()).isEqualTo(CheckStatus.CRITICAL);
            assertThat(result.output()).contains("more than 10 redirects");
            assertThat(requests).hasValue(11);
        } finally {
            server.stop(0);
        }
    }

    @Test
    void verifiesCertificateUnlessDisabled(@TempDir Path directory) throws Exception {
        HttpsServer server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(selfSigned(directory)));
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        server.start();
        try {
            URI url = URI.create("https://127.0.0.1:" + server.getAddress().getPort() + "/");
            assertThat(tls(url, new CheckKind.Tls("", false))).satisfies(result -> {
                assertThat(result.status()).isEqualTo(CheckStatus.CRITICAL);
                assertThat(result.output()).contains("certification path");
            });
            assertThat(tls(url, new CheckKind.Tls("shop.example", true)).status())
                    .isEqualTo(CheckStatus.PASSING);
        } finally {
            server.stop(0);
        }
    }

    private CheckExecutor.Result tls(URI url, CheckKind.Tls tls) {
        return executor.execute(new CheckKind.Http(url, "GET", Map.of(), "", tls, INTERVAL, LONG_TIMEOUT, true))
                .join();
    }

    private static SSLContext selfSigned(Path directory) throws Exception {
        Path store = directory.resolve("server.p12");
        Process keytool = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "keytool")
                                .toString(),
                        "-J-XX:TieredStopAtLevel=1",
                        "-genkeypair",
                        "-keyalg",
                        "EC",
                        "-alias",
                        "a",
                        "-dname",
                        "CN=shop.example",
                        "-storetype",
                        "PKCS12",
                        "-storepass",
                        "changeit",
                        "-keystore",
                        store.toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("keytool.log").toFile())
                .start();
        assertThat(keytool.waitFor()).isZero();
        KeyStore keys = KeyStore.getInstance(store.toFile(), "changeit".toCharArray());
        KeyManagerFactory managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        managers.init(keys, "changeit".toCharArray());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(managers.getKeyManagers(), null, null);
        return context;
    }

    private static HttpServer server(HttpHandler handler) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", handler);
        server.start();
        return server;
    }

    private CheckExecutor.Result execute(int port, String path, String method, Map<String, String> headers) {
        return executor.execute(new CheckKind.Http(
                        URI.create("http://127.0.0.1:" + port + path),
                        method,
                        headers,
                        "hello",
                        new CheckKind.Tls("", false),
                        SHORT_INTERVAL,
                        LONG_TIMEOUT,
                        true))
                .join();
    }

    @Test
    void tcpCheckRequiresOpenPort() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThat(tcp(server.getLocalPort()).status()).isEqualTo(CheckStatus.PASSING);
        }
        try (Socket notListening = new Socket()) { // holds its port, which another test could take otherwise
            notListening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            int port = notListening.getLocalPort();
            assertThat(tcp(port).status()).isEqualTo(CheckStatus.CRITICAL);
            assertThat(http("http://127.0.0.1:" + port, LONG_TIMEOUT).status()).isEqualTo(CheckStatus.CRITICAL);
        }
    }

    private CheckExecutor.Result http(String url, Duration timeout) {
        return executor.execute(new CheckKind.Http(
                        URI.create(url),
                        "GET",
                        Map.of("X-Key", "token"),
                        "",
                        new CheckKind.Tls("", false),
                        INTERVAL,
                        timeout,
                        true))
                .join();
    }

    private CheckExecutor.Result tcp(int port) {
        return executor.execute(new CheckKind.Tcp("127.0.0.1", port, INTERVAL, LONG_TIMEOUT))
                .join();
    }
}
