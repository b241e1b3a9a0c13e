package dev.corrosion.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.streams.OwnJvm;
import java.io.File;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.aot.test.generate.TestGenerationContext;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.aot.ApplicationContextAotGenerator;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Needs its own JVM, since a filtering class loader hides classes only from conditions. */
@Tag("long")
class WithoutSpringWebTests {

    private static final Pattern LEFT_OUT = Pattern.compile("spring-web.*|spring-boot-(?!autoconfigure)[a-z].*");

    @Test
    void beansWorkWithReflectionAndAheadOfTimeProcessing(@TempDir Path directory) throws Exception {
        String classPath = Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> !LEFT_OUT.matcher(new File(entry).getName()).matches())
                .collect(Collectors.joining(File.pathSeparator));

        OwnJvm.run(Application.class, directory, "-cp", classPath, "-XX:+BytecodeVerificationRemote");
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {

        public static void main(String[] args) {
            assertThat(ClassUtils.isPresent("org.springframework.http.codec.ServerSentEvent", null))
                    .isFalse();
            System.setProperty(
                    "corrosion.node.data-directory", Path.of(args[0], "data").toString());
            System.setProperty("corrosion.cluster.port", "0");

            try (var context = new AnnotationConfigApplicationContext(Application.class)) {
                assertThat(context.containsBean("corrosionServerSentEvents")).isFalse();
                for (Object bean : context.getBeansOfType(Object.class).values()) {
                    ReflectionUtils.doWithMethods(bean.getClass(), Method::getGenericReturnType);
                }
                assertThat(context.getBean(CorrosionTemplate.class)
                                .live(String.class, "SELECT name FROM corrosion_members")
                                .blockFirst())
                        .hasSize(1);
            }
            try (var context = new AnnotationConfigApplicationContext()) {
                context.register(Application.class);
                new ApplicationContextAotGenerator()
                        .processAheadOfTime(context, new TestGenerationContext(Application.class));
            }
        }
    }
}
