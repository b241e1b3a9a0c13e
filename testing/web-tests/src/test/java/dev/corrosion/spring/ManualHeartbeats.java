package dev.corrosion.spring;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import reactor.core.publisher.Sinks;

/** Lets a test decide when streams have their heartbeats. */
@Configuration(proxyBeanMethods = false)
public class ManualHeartbeats {

    private final Sinks.Many<Boolean> ticks = Sinks.many().multicast().directBestEffort();

    @Bean
    ServerSentEvents events(LiveStreams liveStreams) {
        return new ServerSentEvents(liveStreams, ticks.asFlux());
    }

    public void beat() {
        ticks.emitNext(true, Sinks.EmitFailureHandler.FAIL_FAST);
    }

    public int streams() {
        return ticks.currentSubscriberCount();
    }
}
