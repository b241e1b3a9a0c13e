package dev.corrosion.discovery.eureka;

import dev.corrosion.http.ApiException;
import java.util.Arrays;

/**
 * What a request asks for.
 *
 * @param subject application or virtual host name; empty if the path has none
 * @param id ID of an instance; empty if the path has none
 */
record Route(Kind kind, String subject, String id) {

    static final String ROOT = "/eureka/";

    enum Kind {
        ALL,
        DELTA,
        APPLICATION,
        INSTANCE,
        INSTANCE_BY_ID,
        VIP,
        SECURE_VIP,
        REGISTER,
        HEARTBEAT,
        DEREGISTER,
        OVERRIDE,
        REMOVE_OVERRIDE,
        METADATA
    }

    Instance.Name name() {
        return new Instance.Name(subject, id);
    }

    /**
     * Parses a path below {@link #ROOT}. Clients append it to a URL with or without a slash at its end.
     *
     * @throws ApiException if there is no such route
     */
    static Route of(String method, String path) {
        int start = ROOT.length() + (path.startsWith("v2/", ROOT.length()) ? "v2/".length() : 0);
        while (path.startsWith("/", start)) {
            start++;
        }
        String[] parts = Arrays.copyOf(path.substring(start).split("/", 3), 3);
        String subject = parts[1] == null ? "" : parts[1];
        String rest = parts[2] == null ? "" : parts[2];
        return switch (parts[0]) {
            case "apps" -> ofApps(method, subject, rest);
            case "vips" -> read(method, Kind.VIP, subject, "");
            case "svips" -> read(method, Kind.SECURE_VIP, subject, "");
            case "instances" -> read(method, Kind.INSTANCE_BY_ID, "", rest.isEmpty() ? subject : subject + "/" + rest);
            case "peerreplication" ->
                throw ApiException.badRequest("An agent is no peer of a Eureka server; set"
                        + " corrosion.discovery.eureka.bridge-urls instead");
            default -> throw ApiException.notFound("no such path: " + path);
        };
    }

    /** An ID may contain slashes. */
    private static Route ofApps(String method, String app, String rest) {
        if (rest.isEmpty()) {
            if (method.equals("POST") && !app.isEmpty()) {
                return new Route(Kind.REGISTER, app, "");
            }
            return read(
                    method, app.isEmpty() ? Kind.ALL : app.equals("delta") ? Kind.DELTA : Kind.APPLICATION, app, "");
        }
        int slash = rest.lastIndexOf('/');
        String id = rest.substring(0, Math.max(0, slash));
        String last = slash > 0 ? rest.substring(slash + 1) : "";
        return switch (method) {
            case "GET" -> new Route(Kind.INSTANCE, app, rest);
            case "PUT" ->
                switch (last) {
                    case "status" -> new Route(Kind.OVERRIDE, app, id);
                    case "metadata" -> new Route(Kind.METADATA, app, id);
                    default -> new Route(Kind.HEARTBEAT, app, rest);
                };
            case "DELETE" ->
                last.equals("status")
                        ? new Route(Kind.REMOVE_OVERRIDE, app, id)
                        : new Route(Kind.DEREGISTER, app, rest);
            default -> throw ApiException.methodNotAllowed("GET, PUT, DELETE");
        };
    }

    private static Route read(String method, Kind kind, String subject, String id) {
        if (!method.equals("GET")) {
            throw ApiException.methodNotAllowed(kind == Kind.APPLICATION ? "GET, POST" : "GET");
        }
        return new Route(kind, subject, id);
    }
}
