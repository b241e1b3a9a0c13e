package dev.corrosion.spring.autoconfigure;

import dev.corrosion.Internal;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.client.catalog.CatalogViews;
import dev.corrosion.internal.ModuleSql;
import dev.corrosion.spring.autoconfigure.settings.AgentProperties;
import java.util.List;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.io.ResourceLoader;

/** Access to the agent of an application before its context exists, for configuration that is stored there. */
@Internal
public final class EarlyAgent {

    private EarlyAgent() {}

    /** Returns whether the application is configured to use an agent. */
    public static boolean isUsed(Binder binder) {
        return !binder.bind("corrosion.agent", Bindable.listOf(String.class))
                .orElseGet(List::of)
                .isEmpty();
    }

    /**
     * Runs a query on the agent, whose refusals apply to the views of the catalogue.
     *
     * @throws dev.corrosion.CorrosionException if no agent answers within {@code corrosion.agent-timeout}, or the query fails
     */
    public static List<Row> query(Binder binder, ResourceLoader resources, Statement statement) {
        AgentProperties properties = binder.bindOrCreate("corrosion", AgentProperties.class);
        String name = binder.bind("spring.application.name", String.class).orElse("application");
        try (CorrosionClient client = CorrosionClient.connect(CorrosionAgentClientAutoConfiguration.options(
                properties, String.valueOf(name), () -> EarlyOptions.bundles(binder, resources)))) {
            return ModuleSql.query(client, CatalogViews.withRefusals(statement, client::refusedPorts));
        }
    }
}
