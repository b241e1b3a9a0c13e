package dev.corrosion.config;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.context.ApplicationContext;

/** The two servers of Spring Cloud Gateway, and a backend that answers with the path that it gets. */
enum Gateway {
    WEBFLUX("reactive", "gateway\\.config\\.Gateway(AutoC|Resil)|webflux|reactor|http\\.codec|validation"),
    WEBMVC(
            "servlet",
            "gateway\\.server\\.mvc|tomcat.*servlet|boot\\.servlet|webmvc|restclient|http\\.(client(?!.*reactive)|converter)");

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final String type;
    private final String autoConfigurations;

    Gateway(String type, String autoConfigurations) {
        this.type = type;
        this.autoConfigurations = autoConfigurations;
    }

    String[] arguments() {
        return new String[] {
            "--spring.main.web-application-type=" + type,
            "--" + WebOnRequest.PROPERTY + "=web\\.server|" + autoConfigurations,
            "--spring.http.clients.imperative.factory=jdk",
            "--server.address=127.0.0.1",
            "--server.port=0"
        };
    }

    /** Returns the prefix of the keys of a route. */
    String route(int index) {
        return "spring.cloud.gateway.server." + name().toLowerCase(Locale.ROOT) + ".routes[" + index + "].";
    }

    /** Returns the routes {@code /r0/**} and {@code /r1/**}, which remove their first segment. */
    Map<String, String> routes(HttpServer backend) {
        Map<String, String> rows = new TreeMap<>();
        for (int i = 0; i < 2; i++) {
            rows.put(route(i) + "id", "r" + i);
            rows.put(
                    route(i) + "uri", "http://127.0.0.1:" + backend.getAddress().getPort());
            rows.put(route(i) + "predicates[0]", "Path=/r" + i + "/**");
            rows.put(route(i) + "filters[0]", "StripPrefix=1");
        }
        return rows;
    }

    static HttpServer backend() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.getResponseHeaders().add("Path", exchange.getRequestURI().getPath());
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        server.start();
        return server;
    }

    /** Returns the path that the backend got, or else the status. */
    static String call(ApplicationContext gateway, String path) {
        URI uri = URI.create("http://127.0.0.1:" + gateway.getEnvironment().getProperty("local.server.port") + path);
        HttpResponse<Void> response = HTTP.sendAsync(
                        HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.discarding())
                .join();
        return response.headers().firstValue("Path").orElse("status " + response.statusCode());
    }
}
