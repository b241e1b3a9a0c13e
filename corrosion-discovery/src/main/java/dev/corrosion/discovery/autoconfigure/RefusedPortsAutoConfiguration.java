package dev.corrosion.discovery.autoconfigure;

import dev.corrosion.client.protocol.Operation;
import dev.corrosion.discovery.catalog.LiveCatalog;
import dev.corrosion.http.ApiException;
import dev.corrosion.http.ApiExtension;
import dev.corrosion.http.ApiResponse;
import dev.corrosion.internal.RefusedPort;
import dev.corrosion.spring.autoconfigure.ConditionalOnLocalNode;
import java.util.List;
import java.util.Optional;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import reactor.core.publisher.Flux;

/** Tells the clients of this node which ports of lost nodes have refused a connection. Requires the node's HTTP API. */
@AutoConfiguration(after = CorrosionCatalogAutoConfiguration.class)
@ConditionalOnCorrosionDiscoveryEnabled
@ConditionalOnLocalNode
@ConditionalOnClass(ApiExtension.class)
@Import(LiveCatalogConfiguration.class)
public final class RefusedPortsAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    RefusedPorts corrosionRefusedPorts(LiveCatalog catalog) {
        return new RefusedPorts(catalog);
    }

    /** Has no paths, since clients ask in their session. */
    static final class RefusedPorts implements ApiExtension {

        private final LiveCatalog catalog;

        RefusedPorts(LiveCatalog catalog) {
            this.catalog = catalog;
        }

        @Override
        public List<String> roots() {
            return List.of();
        }

        @Override
        public ApiResponse answer(Call call) {
            throw ApiException.notFound("no such path: " + call.path());
        }

        @Override
        public Optional<Flux<Operation.PortList>> refusedPorts() {
            return Optional.of(catalog.refusedPorts()
                    .map(ports -> new Operation.PortList(ports.stream()
                            .map(port -> new RefusedPort(port.nodeId(), port.host(), port.number()))
                            .toList())));
        }
    }
}
