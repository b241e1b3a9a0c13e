package dev.corrosion.access;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;

/** HTTP client of one port, which sends the same headers with each request. */
record Client(String name, int port, Map<String, String> headers) {

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    record Answer(int status, String body, HttpHeaders headers) {

        boolean isRefusal() {
            return status == 401 || status == 403;
        }
    }

    Client(String name, int port) {
        this(name, port, Map.of());
    }

    Client with(String header, String value) {
        Map<String, String> all = new HashMap<>(headers);
        all.put(header, value);
        return new Client(name, port, all);
    }

    Client loggedInAs(String user) {
        byte[] login = (user + ":" + Shop.PASSWORD).getBytes(StandardCharsets.UTF_8);
        return with("authorization", "Basic " + Base64.getEncoder().encodeToString(login));
    }

    /** Returns no body for a subscription, which has no end. */
    Answer send(String method, String path, String body) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .header("content-type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        headers.forEach(request::header);
        HttpResponse<InputStream> response = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
        boolean endless = response.statusCode() == 200 && path.matches(".*(/v1/subscriptions|/subscribe|/updates/).*");
        try (InputStream in = response.body()) {
            String text = endless ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8);
            return new Answer(response.statusCode(), text, response.headers());
        }
    }
}
