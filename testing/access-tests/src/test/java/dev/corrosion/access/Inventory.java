package dev.corrosion.access;

import dev.corrosion.client.protocol.SessionCodec;
import dev.corrosion.http.ApiExtension;
import dev.corrosion.http.ApiMount;
import dev.corrosion.http.HttpApi;
import dev.corrosion.internal.DatabaseNames;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.context.ApplicationContext;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.web.method.HandlerMethod;

/** Finds the routes and ports that a running application really has. */
final class Inventory {

    private Inventory() {}

    /** Returns the routes of the HTTP API, of its extensions and of the console. */
    static Set<String> routes(Shop shop) throws ReflectiveOperationException {
        ApplicationContext context = shop.context();
        Set<String> routes = new TreeSet<>(Set.of(SessionCodec.PATH, DatabaseNames.PATH));
        routes.addAll(keys(context.getBean(HttpApi.class), "routes"));
        for (Field field : HttpApi.class.getDeclaredFields()) {
            field.setAccessible(true);
            if (Modifier.isStatic(field.getModifiers())
                    && field.get(null) instanceof String path
                    && !path.equals(HttpApi.ROOT)) {
                routes.add(path);
            }
        }
        context.getBeansOfType(ApiExtension.class).values().forEach(extension -> routes.addAll(extension.roots()));
        context.getBeansOfType(ApiMount.class).values().forEach(mount -> routes.add(mount.path()));

        var constructor = Class.forName("dev.corrosion.console.ConsoleData").getDeclaredConstructors()[0];
        constructor.setAccessible(true);
        Object console = constructor.newInstance(shop.node(), DatabaseNames.GLOBAL, List.of());
        Stream.of("views", "changes")
                .flatMap(field -> keys(console, field).stream())
                .forEach(name -> routes.add("/console/api/" + name));
        return routes;
    }

    private static List<String> keys(Object owner, String field) {
        Map<?, ?> map = (Map<?, ?>) Objects.requireNonNull(ReflectionTestUtils.getField(owner, field));
        return map.keySet().stream().map(String::valueOf).toList();
    }

    /** Returns the patterns that the application's web server maps to code of Corrosion, and the names of its router functions. */
    static Set<String> mappings(ApplicationContext context) {
        List<Map<?, ?>> handlers = new ArrayList<>();
        context.getBeansOfType(org.springframework.web.servlet.handler.AbstractUrlHandlerMapping.class)
                .values()
                .forEach(mapping -> handlers.add(mapping.getHandlerMap()));
        context.getBeansOfType(org.springframework.web.servlet.mvc.method.RequestMappingInfoHandlerMapping.class)
                .values()
                .forEach(mapping -> handlers.add(mapping.getHandlerMethods()));
        context.getBeansOfType(org.springframework.web.reactive.handler.AbstractUrlHandlerMapping.class)
                .values()
                .forEach(mapping -> handlers.add(mapping.getHandlerMap()));
        context.getBeansOfType(org.springframework.web.reactive.result.method.RequestMappingInfoHandlerMapping.class)
                .values()
                .forEach(mapping -> handlers.add(mapping.getHandlerMethods()));
        Set<String> patterns = new TreeSet<>();
        handlers.forEach(map -> map.forEach((pattern, handler) -> {
            if (isOurs(handler instanceof HandlerMethod method ? method.getBeanType() : handler.getClass())) {
                patterns.add(pattern.toString());
            }
        }));
        patterns.addAll(
                List.of(context.getBeanNamesForType(org.springframework.web.servlet.function.RouterFunction.class)));
        patterns.addAll(List.of(
                context.getBeanNamesForType(org.springframework.web.reactive.function.server.RouterFunction.class)));
        return patterns;
    }

    /** Returns the IDs of Corrosion's actuator endpoints. */
    static List<String> endpoints(ApplicationContext context) {
        return context.getBeansWithAnnotation(Endpoint.class).values().stream()
                .map(Object::getClass)
                .filter(Inventory::isOurs)
                .map(type -> Objects.requireNonNull(AnnotatedElementUtils.findMergedAnnotation(type, Endpoint.class))
                        .id())
                .toList();
    }

    private static boolean isOurs(Class<?> type) {
        return type.getName().startsWith("dev.corrosion.");
    }

    /** Returns the ports on which this process listens, such as {@code tcp 8788}. */
    static Set<String> ports() throws IOException {
        Set<String> files = new HashSet<>();
        try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
            for (Path descriptor : descriptors.toList()) {
                try {
                    files.add(Files.readSymbolicLink(descriptor).toString());
                } catch (IOException ignored) {
                    // closed meanwhile
                }
            }
        }
        Set<String> ports = new TreeSet<>();
        for (String table : List.of("tcp", "tcp6", "udp", "udp6")) {
            Path file = Path.of("/proc/self/net", table);
            for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
                String[] fields = line.strip().split("\\s+", -1);
                if (fields[2].endsWith(":0000") && files.contains("socket:[" + fields[9] + "]")) {
                    int port = Integer.parseInt(fields[1].substring(fields[1].indexOf(':') + 1), 16);
                    ports.add(table.substring(0, 3) + " " + port);
                }
            }
        }
        return ports;
    }
}
