package dev.corrosion.spring.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.Corrosion;
import dev.corrosion.NodeStatus;
import dev.corrosion.spring.actuate.CorrosionEndpoint;
import dev.corrosion.spring.listener.OneTimeApplications.Calls;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.CommandLineRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.util.ClassUtils;

/** Tests the forms in which an application can declare a runner with {@link OncePerCluster}. */
@Tag("medium")
class RunnerSetupTests {

    private final OneTimeApplications shop;

    RunnerSetupTests(@TempDir Path directory) {
        shop = new OneTimeApplications(directory);
    }

    @AfterEach
    void stop() {
        shop.close();
    }

    @Order(2)
    record Final(Calls calls) implements ApplicationRunner {
        @Override
        @OncePerCluster("${name:record}")
        public void run(ApplicationArguments arguments) throws Exception {
            calls.add("record");
        }
    }

    /** Like the main class of an application. */
    @Configuration
    static class Main implements CommandLineRunner, Ordered {
        private final Calls calls;

        Main(Calls calls) {
            this.calls = calls;
        }

        @Override
        public int getOrder() {
            return 4;
        }

        @Override
        @OncePerCluster("main")
        public void run(String... arguments) throws Exception {
            calls.add("main");
        }

        @Bean
        @Order(3)
        CommandLineRunner plain() {
            return arguments -> calls.add("plain");
        }

        @Bean
        @Order(1)
        @OncePerCluster("lambda")
        ApplicationRunner lambda() {
            return arguments -> calls.add("lambda");
        }
    }

    @Test
    void runnersKeepTheirOrderAndRunOnceForTheirNames() {
        List<Class<?>> beans = List.of(
                ClassUtils.resolveClassName("dev.corrosion.spring.listener.KotlinRunner", null),
                Main.class,
                Final.class);
        var first = shop.start("a", beans).whenReady();
        assertThat(shop.calls.names).containsExactly("lambda", "record", "plain", "main", "kotlin");
        assertThat(first.context().getBean(Main.class).getOrder()).isEqualTo(4);
        first.context().close();
        shop.calls.names.clear();

        shop.start("a", beans, "name=again", "spring.main.lazy-initialization=true")
                .whenReady();

        assertThat(shop.calls.names).containsExactly("record", "plain");
    }

    @Test
    void instanceWithoutListenersLeavesItToOthersAndOneWithoutCorrosionRunsIt() {
        shop.start("a", List.of(Final.class), "corrosion.listener.enabled=false")
                .whenReady();
        assertThat(shop.calls.names).isEmpty();

        shop.start("b", List.of(Final.class), "corrosion.enabled=false").whenReady();
        assertThat(shop.calls.names).containsExactly("record");
    }

    /** A query would wait for a stalled disk, when these sections are needed most. */
    @Test
    void otherSectionsOfTheActuatorDoNotReadTheRecords() {
        NodeStatus status =
                shop.start("a", List.of(Final.class)).whenReady().node().status();
        Corrosion node = (Corrosion) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Corrosion.class}, (proxy, method, arguments) -> {
                    assertThat(method.getName()).isEqualTo("status");
                    return status;
                });

        assertThat(new CorrosionEndpoint(node, null).part("stalls")).isNotNull();
    }

    static class Hidden {
        @Bean
        ApplicationRunner hidden(Calls calls) {
            return new Final(calls);
        }
    }

    static class TransactionalLambda {
        @Bean
        @Transactional
        @OncePerCluster("lambda")
        ApplicationRunner lambda() {
            return arguments -> {};
        }
    }

    @EnableAsync
    static class InBackground implements CommandLineRunner {
        @Override
        @Async
        @OncePerCluster("async")
        public void run(String... arguments) {}
    }

    @Test
    void runnersThatCannotKeepThePromiseFailTheStartBeforeAnyRuns() {
        assertRefused(List.of(Hidden.class), "move @OncePerCluster to that method");
        assertRefused(List.of(TransactionalLambda.class), "@Transactional on a @Bean method does not apply");
        assertRefused(List.of(InBackground.class), "cannot be @Async");
        assertRefused(List.of(Final.class, Main.class), "its name 'main' is also that of", "name=main");
        assertRefused(List.of(Final.class), "must have 1 to 64 letters", "name=two words");
        assertThat(shop.calls.names).isEmpty();
    }

    private void assertRefused(List<Class<?>> beans, String message, String... properties) {
        assertThatThrownBy(shop.start("a", beans, properties)::whenReady).hasStackTraceContaining(message);
    }
}
