package dev.corrosion.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;

import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.LiveStreams;
import dev.corrosion.spring.ServerSentEvents;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.webflux.test.autoconfigure.WebFluxTest;
import org.springframework.boot.webmvc.test.autoconfigure.WebMvcTest;
import org.springframework.context.annotation.Import;
import org.springframework.http.codec.ServerSentEvent;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.web.reactive.server.WebTestClient;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Flux;

/** Tests a controller in a slice without a node, as the guide to testing says. */
@Tag("long")
class WebSliceTests {

    private static final String QUERY = "SELECT text FROM messages";

    @RestController
    record Messages(CorrosionTemplate corrosion, ServerSentEvents events) {

        @GetMapping(path = "/messages", produces = "text/event-stream")
        Flux<ServerSentEvent<List<String>>> follow() {
            return events.of(corrosion.live(String.class, QUERY));
        }
    }

    @Nested
    @WebFluxTest
    @ContextConfiguration(classes = Messages.class)
    @Import({ServerSentEvents.class, LiveStreams.class})
    @MockitoBean(types = CorrosionTemplate.class)
    class OnWebFlux {

        @Test
        void sendsTheEvent(@Autowired CorrosionTemplate corrosion, @Autowired WebTestClient client) {
            given(corrosion.live(String.class, QUERY)).willReturn(Flux.just(List.of("hello")));

            assertThat(client.get()
                            .uri("/messages")
                            .exchange()
                            .returnResult(String.class)
                            .getResponseBody()
                            .blockFirst())
                    .isEqualTo("[\"hello\"]");
        }
    }

    @Nested
    @WebMvcTest
    @ContextConfiguration(classes = Messages.class)
    @Import({ServerSentEvents.class, LiveStreams.class})
    @MockitoBean(types = CorrosionTemplate.class)
    class OnWebMvc {

        @Test
        void sendsTheEvent(@Autowired CorrosionTemplate corrosion, @Autowired MockMvcTester mvc) {
            given(corrosion.live(String.class, QUERY)).willReturn(Flux.just(List.of("hello")));

            assertThat(mvc.get().uri("/messages")).bodyText().contains("data:[\"hello\"]");
        }
    }
}
