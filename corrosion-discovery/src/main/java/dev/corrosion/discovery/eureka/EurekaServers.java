package dev.corrosion.discovery.eureka;

import dev.corrosion.discovery.eureka.Instance.Name;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Client of the Eureka servers of one registry. It uses one of them until that fails. Not thread-safe. */
final class EurekaServers {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int MAX_BYTES = 16 << 20;
    private static final int NOT_FOUND = 404;
    private static final Set<Integer> LISTED = Set.of(200);

    private final List<URI> urls;
    private int current;

    /** @param urls as in {@code eureka.client.service-url.defaultZone}, with user and password if they need them */
    EurekaServers(List<URI> urls) {
        this.urls = List.copyOf(urls);
    }

    /** Returns the JSON of all instances. */
    byte[] list() throws IOException {
        byte[] body = send("GET", "apps/", null, LISTED);
        return body == null ? new byte[0] : body;
    }

    /** Returns the fields of an instance; none if it is not registered. Unlike the list, it is not from a cache. */
    Map<?, ?> find(Name name) throws IOException {
        byte[] body = send("GET", path(name), null, Set.of(200, NOT_FOUND));
        return body == null ? Map.of() : InstanceFields.object(Format.JSON.read(body), "instance");
    }

    void register(Instance instance) throws IOException {
        String json = Format.JSON.instance(Map.of("instance", InstanceFields.of(instance)));
        send("POST", "apps/" + encode(instance.name().app()), json, Set.of(204));
    }

    /** Returns false if the instance has to be registered again. */
    boolean renew(Name name) throws IOException {
        return send("PUT", path(name), "", Set.of(200, NOT_FOUND)) != null;
    }

    void removeOverride(Instance instance) throws IOException {
        send("DELETE", path(instance.name()) + "/status?value=" + instance.status(), null, Set.of(200, NOT_FOUND));
    }

    void deregister(Name name) throws IOException {
        send("DELETE", path(name), null, Set.of(200, NOT_FOUND));
    }

    private static String path(Name name) {
        return "apps/" + encode(name.app()) + "/" + encode(name.id());
    }

    private static String encode(String segment) {
        return URLEncoder.encode(segment, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /**
     * Returns the body of the answer, or null for status 404. Unlike {@code HttpClient}, this client limits the wait for a body.
     *
     * @throws IllegalArgumentException if the server fails for this instance, while it may work for others
     */
    private byte @Nullable [] send(String method, String path, @Nullable String body, Set<Integer> expected)
            throws IOException {
        URI url = urls.get(current);
        String base = url.getScheme() + "://" + url.getHost() + (url.getPort() < 0 ? "" : ":" + url.getPort())
                + url.getRawPath().replaceFirst("/?$", "/");
        try {
            HttpURLConnection connection =
                    (HttpURLConnection) URI.create(base + path).toURL().openConnection();
            connection.setConnectTimeout((int) TIMEOUT.toMillis());
            connection.setReadTimeout((int) TIMEOUT.toMillis());
            connection.setInstanceFollowRedirects(false);
            connection.setRequestMethod(method);
            connection.setRequestProperty("Accept", Format.JSON.mediaType);
            if (url.getUserInfo() != null) {
                byte[] credentials = url.getUserInfo().getBytes(StandardCharsets.UTF_8);
                connection.setRequestProperty(
                        "Authorization", "Basic " + Base64.getEncoder().encodeToString(credentials));
            }
            if (body != null) {
                connection.setRequestProperty("Content-Type", Format.JSON.mediaType);
                connection.setDoOutput(true);
                connection.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
            }
            return read(connection, expected);
        } catch (IOException e) {
            current = (current + 1) % urls.size();
            throw new IOException(method + " " + base + path + " failed: " + e.getMessage(), e);
        }
    }

    private static byte @Nullable [] read(HttpURLConnection connection, Set<Integer> expected) throws IOException {
        int status = connection.getResponseCode();
        try (InputStream in = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
            byte[] bytes = in == null ? new byte[0] : in.readNBytes(MAX_BYTES + 1);
            if (status == 400 || (status == 500 && !expected.equals(LISTED))) {
                throw new IllegalArgumentException("Eureka answers with status " + status);
            }
            if (!expected.contains(status)) {
                throw new IOException("status " + status + "; check corrosion.discovery.eureka.bridge-urls");
            }
            if (bytes.length > MAX_BYTES) {
                throw new IOException("the answer exceeds " + (MAX_BYTES >> 20) + " MiB");
            }
            return status == NOT_FOUND ? null : bytes;
        }
    }
}
