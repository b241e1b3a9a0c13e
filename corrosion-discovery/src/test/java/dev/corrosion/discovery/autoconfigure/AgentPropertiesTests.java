package dev.corrosion.discovery.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.discovery.autoconfigure.CorrosionDiscoveryProperties.Agent;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

class AgentPropertiesTests {

    @Test
    void bindsPropertiesWithDefaults() {
        assertThat(bind(Map.of())).isEqualTo(new Agent(true, "dc1"));
        assertThat(bind(Map.of("agent.datacenter", "east"))).isEqualTo(new Agent(true, "east"));
        assertThat(bind(Map.of("agent.enabled", "false"))).isEqualTo(new Agent(false, "dc1"));
    }

    private static Agent bind(Map<String, String> properties) {
        return new Binder(new MapConfigurationPropertySource(properties)).bindOrCreate("agent", Agent.class);
    }
}
