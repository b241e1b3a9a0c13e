package com.example;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.springframework.aot.AotDetector;
import org.springframework.boot.SpringApplicationAotProcessor;
import org.springframework.core.SpringProperties;
import org.springframework.util.FileSystemUtils;

/** Processes the application of {@link BehaviourTest}, whose classes Spring Boot's plugin does not see. */
public class AheadOfTime {

    public static void main(String[] args) {
        BehaviourTest.application().run(args);
    }

    /** All later applications of this JVM start from the generated code. */
    static void enable(int services) throws IOException, InterruptedException {
        String classPath = System.getProperty("java.class.path");
        Process processor = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        classPath,
                        SpringApplicationAotProcessor.class.getName(),
                        AheadOfTime.class.getName(),
                        "target/aot/sources",
                        "target/aot/resources",
                        "target/aot/classes",
                        "com.example",
                        "greeter",
                        // Spring Cloud can call only the services that the build knows.
                        IntStream.rangeClosed(1, services)
                                .mapToObj(i -> "service" + i)
                                .collect(Collectors.joining(",", "--spring.cloud.loadbalancer.eager-load.clients=", "")))
                .redirectErrorStream(true)
                .start();
        processor.getInputStream().transferTo(System.out);
        assertThat(processor.waitFor()).as("exit code of the processing").isZero();

        FileSystemUtils.copyRecursively(
                Files.createDirectories(Path.of("target/aot/classes")), Path.of("target/test-classes"));
        try (Stream<Path> files = Files.walk(Path.of("target/aot/sources"))) {
            String[] arguments = Stream.concat(
                            Stream.of("-cp", classPath, "-d", "target/test-classes", "-parameters", "-proc:none"),
                            files.filter(Files::isRegularFile).map(Path::toString))
                    .toArray(String[]::new);
            assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                    .as("exit code of the compiler")
                    .isZero();
        }
        SpringProperties.setFlag(AotDetector.AOT_ENABLED);
    }
}
