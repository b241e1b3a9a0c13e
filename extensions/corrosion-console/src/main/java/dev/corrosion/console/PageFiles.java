package dev.corrosion.console;

import dev.corrosion.http.ApiException;
import dev.corrosion.http.ApiRequest;
import dev.corrosion.http.ApiResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.regex.Pattern;

/** Files of the page, from the class path. Their links are relative, so that the page works below any prefix. */
final class PageFiles {

    private static final int OK = 200;
    private static final int FOUND = 302;

    private static final Pattern NAME = Pattern.compile("[a-z]+(?:-[a-z]+)*\\.(html|css|js|svg)");

    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "svg", "image/svg+xml");

    private final String path;

    /** @param path path of the console */
    PageFiles(String path) {
        this.path = path;
    }

    ApiResponse answer(ApiRequest request) {
        if (!request.method().equals("GET") && !request.method().equals("HEAD")) {
            throw ApiException.methodNotAllowed("GET");
        }
        if (request.path().isEmpty()) {
            return withSlash();
        }
        String name = request.path().equals("/") ? "index.html" : request.path().substring(1);
        try (InputStream file =
                NAME.matcher(name).matches() ? PageFiles.class.getResourceAsStream("page/" + name) : null) {
            if (file == null) {
                throw ApiException.notFound("the console has no such file: " + request.path());
            }
            String type = String.valueOf(TYPES.get(name.substring(name.lastIndexOf('.') + 1)));
            return new ApiResponse(
                    OK,
                    Map.of("content-type", type, "cache-control", "no-cache"),
                    new ApiResponse.Content(file.readAllBytes()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Redirects to the path with a slash, on which relative links depend. A proxy may have removed a prefix from the path. */
    private ApiResponse withSlash() {
        String location = path.substring(path.lastIndexOf('/') + 1) + "/";
        return new ApiResponse(FOUND, Map.of("location", location), new ApiResponse.Content(new byte[0]));
    }
}
