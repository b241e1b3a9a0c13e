package dev.corrosion.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.spring.LiveStreams;
import dev.corrosion.spring.ServerSentEvents;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import reactor.core.publisher.Flux;

/** The quick checks of the guide to subscriptions. */
class StreamGuideTests {

    @Test
    void javaBlocksCompile(@TempDir Path classes) throws Exception {
        assertThat(JavaBlocks.errors(ExampleApplication.page(ExampleApplication.GUIDE, text -> text), classes))
                .isEmpty();
    }

    @Test
    void springCreatesTheBeansFromTheirClasses() {
        try (var context = new AnnotationConfigApplicationContext(ServerSentEvents.class, LiveStreams.class)) {
            var event = context.getBean(ServerSentEvents.class)
                    .of(Flux.just("hello"))
                    .blockFirst();

            assertThat(Objects.requireNonNull(event).data()).isEqualTo("hello");
        }
    }
}
