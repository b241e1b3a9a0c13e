package dev.corrosion.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.servlet.http.HttpServletRequest;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import org.apache.catalina.Context;
import org.apache.catalina.startup.Tomcat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.web.servlet.support.SpringBootServletInitializer;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.context.support.WebApplicationContextUtils;

/** Two WARs in a Tomcat, which has a process of its own, so that only they have the classes of Corrosion. */
@Tag("nightly")
class ServletContainerTests {

    private static final Pattern OF_TOMCAT = Pattern.compile("tomcat-embed-(core|el)-.*|jakarta.annotation-api.*");

    private static final Pattern OF_WAR =
            Pattern.compile("(corrosion-(api|common|parser|core|client|coordination|spring-boot-starter)-\\d"
                    + "|spring-boot-(\\d|autoconfigure|servlet|webmvc|http-converter|web-server)"
                    + "|spring-(core|beans|context|aop|expression|web|webmvc|security-crypto)-\\d"
                    + "|spring-cloud-(commons|context|loadbalancer)|netty-|reactor-(core|extra)|reactive-streams|sqlite-jdbc"
                    + "|jspecify|jackson-|re2j|slf4j-api|logback-|commons-logging|micrometer-(commons|observation)).*");

    private static final Pattern CLASSES_OF_WAR =
            Pattern.compile("corrosion-(api|common|parser|core|client|coordination|spring-boot-starter|discovery)");

    @Test
    void twoWarsMeetAndAReloadLeaksNothing(@TempDir Path directory) throws Exception {
        Path own = Path.of(
                getClass().getProtectionDomain().getCodeSource().getLocation().toURI());
        for (String name : List.of("orders", "stock")) {
            Path classes = createWar(directory.resolve(name));
            copy(War.class, own, classes);
            copy(ServletContainerTests.class, own, classes);
            Files.writeString(
                    classes.resolve("application.properties"),
                    "spring.application.name=" + name + "\ncorrosion.discovery.port=8080\n");
        }
        copy(Container.class, own, directory.resolve("container"));
        Path log = directory.resolve("log");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        // As in catalina.sh. Without them, Tomcat cannot look for leaks.
                        "--add-opens=java.base/java.lang=ALL-UNNAMED",
                        "--add-opens=java.base/java.util.concurrent=ALL-UNNAMED",
                        "--add-opens=java.rmi/sun.rmi.transport=ALL-UNNAMED",
                        "-Duser.language=en",
                        "-Djava.io.tmpdir=" + directory,
                        "-cp",
                        classPath().stream()
                                .filter(entry -> matches(OF_TOMCAT, entry))
                                .map(Path::toString)
                                .collect(Collectors.joining(File.pathSeparator, "container" + File.pathSeparator, "")),
                        Container.class.getName())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor(15, TimeUnit.MINUTES)).isTrue();
        } finally {
            process.destroyForcibly();
        }

        String output = Files.readString(log, StandardCharsets.ISO_8859_1);
        System.out.println(output);
        assertThat(process.exitValue()).as(output).isZero();
        assertThat(output.lines()).noneMatch(line -> line.contains("ThreadLocal"));
    }

    /** Returns the directory for its classes. */
    private static Path createWar(Path root) throws IOException {
        Path lib = Files.createDirectories(root.resolve("WEB-INF/lib"));
        for (Path entry : classPath()) {
            Path module = entry.resolve("../..").normalize();
            if (entry.endsWith("classes") && matches(CLASSES_OF_WAR, module)) {
                Path jar = lib.resolve(module.getFileName() + ".jar");
                assertThat(ToolProvider.findFirst("jar")
                                .orElseThrow()
                                .run(System.out, System.out, "c0f", jar.toString(), "-C", entry.toString(), "."))
                        .isZero();
            } else if (matches(OF_WAR, entry)) {
                Files.copy(entry, lib.resolve(entry.getFileName()));
            }
        }
        return root.resolve("WEB-INF/classes");
    }

    private static List<Path> classPath() {
        return Pattern.compile(File.pathSeparator)
                .splitAsStream(System.getProperty("java.class.path"))
                .map(Path::of)
                .toList();
    }

    private static boolean matches(Pattern pattern, Path file) {
        return pattern.matcher(String.valueOf(file.getFileName())).matches();
    }

    private static void copy(Class<?> type, Path from, Path to) throws IOException {
        String file = type.getName().replace('.', '/') + ".class";
        Files.createDirectories(to.resolve(file).getParent());
        Files.copy(from.resolve(file), to.resolve(file));
    }

    /** The application of both WARs. */
    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @RestController
    public static class War extends SpringBootServletInitializer {

        @GetMapping("/services")
        String services(HttpServletRequest request) {
            DiscoveryClient client = WebApplicationContextUtils.getRequiredWebApplicationContext(
                            request.getServletContext())
                    .getBean(DiscoveryClient.class);
            return client.getInstances("orders").size() + " "
                    + client.getInstances("stock").size();
        }
    }

    /** The other process. */
    public static final class Container {

        private Container() {}

        public static void main(String[] args) {
            try {
                run();
                System.exit(0);
            } catch (Exception e) {
                e.printStackTrace(System.out);
                System.exit(1);
            }
        }

        private static void run() throws Exception {
            Tomcat tomcat = new Tomcat();
            tomcat.setPort(0);
            tomcat.getConnector().setProperty("address", "127.0.0.1");
            tomcat.setAddDefaultWebXmlToWebapp(false);
            Context orders = tomcat.addWebapp("/orders", new File("orders").getAbsolutePath());
            tomcat.addWebapp("/stock", new File("stock").getAbsolutePath());
            tomcat.start();
            awaitBoth(tomcat);
            orders.reload();
            awaitBoth(tomcat);
            tomcat.stop();
        }

        /** Awaitility is not on this class path. */
        private static void awaitBoth(Tomcat tomcat) throws IOException {
            for (String name : List.of("orders", "stock")) {
                URI services = URI.create(
                        "http://127.0.0.1:" + tomcat.getConnector().getLocalPort() + "/" + name + "/services");
                for (int attempt = 0; !"1 1".equals(get(services)); attempt++) {
                    if (attempt == 1200) {
                        throw new IllegalStateException(name + " sees these instances: " + get(services));
                    }
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
                }
            }
        }

        private static String get(URI uri) throws IOException {
            try (InputStream body = uri.toURL().openStream()) {
                return new String(body.readAllBytes(), StandardCharsets.UTF_8);
            }
        }
    }
}
