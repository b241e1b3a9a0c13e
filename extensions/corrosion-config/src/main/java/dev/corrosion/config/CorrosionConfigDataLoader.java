package dev.corrosion.config;

import dev.corrosion.CorrosionException;
import dev.corrosion.config.ConfigTable.Entry;
import dev.corrosion.spring.autoconfigure.startup.BootVersionCheck;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.commons.logging.Log;
import org.springframework.boot.bootstrap.BootstrapRegistry.InstanceSupplier;
import org.springframework.boot.bootstrap.ConfigurableBootstrapContext;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigData.Option;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.logging.DeferredLogFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;

/**
 * Loads configuration from the local copy of the database. Needs a peer only if there is no local copy yet; see {@link
 * LocalCopy}.
 */
final class CorrosionConfigDataLoader implements ConfigDataLoader<ConfigImport> {

    private final Log log;

    CorrosionConfigDataLoader(DeferredLogFactory logs) {
        this.log = logs.getLog(CorrosionConfigDataLoader.class);
    }

    @Override
    public ConfigData load(ConfigDataLoaderContext context, ConfigImport resource) {
        if (!BootVersionCheck.isSupported()) {
            return new ConfigData(List.of(resource.source)); // stays empty; the check ends the start if it is needed
        }
        ConfigurableBootstrapContext bootstrap = context.getBootstrapContext();
        LoadedConfig loaded = loaded(bootstrap);
        resource.source.fillLater(resource.overridden, binder -> read(resource, binder, loaded));
        if (RowsOfRefresh.find(resource.namespace).isEmpty()) {
            // Without a SpringApplication, no post-processor runs.
            bootstrap.addCloseListener(event -> {
                ConfigurableApplicationContext application = event.getApplicationContext();
                resource.source.fill(Binder.get(application.getEnvironment()));
                RowValues.check(application.getEnvironment());
            });
        }
        // The active profiles are determined before the table is read.
        return new ConfigData(
                List.of(resource.overridden, resource.source),
                Option.IGNORE_IMPORTS,
                Option.IGNORE_PROFILES,
                Option.PROFILE_SPECIFIC);
    }

    /** @throws CorrosionException if there is neither a local copy nor a peer, and the import is not optional */
    private List<MapPropertySource> read(ConfigImport resource, Binder binder, LoadedConfig loaded) {
        CorrosionConfigProperties properties = binder.bindOrCreate("corrosion.config", CorrosionConfigProperties.class);
        if (!properties.enabled()
                || !binder.bind("corrosion.enabled", Boolean.class).orElseGet(() -> true)) {
            return List.of();
        }
        String name = binder.bind("spring.application.name", String.class).orElseGet(() -> "");
        Set<String> applications = new LinkedHashSet<>(List.of(CorrosionConfigDataLocationResolver.SHARED));
        applications.addAll(!properties.name().isEmpty() || name.isBlank() ? properties.name() : List.of(name));
        ConfigSelection selection =
                new ConfigSelection(resource.namespace, List.copyOf(applications), resource.profiles);
        LocalCopy copy =
                new LocalCopy(resource, binder, name.isBlank() ? null : name, properties.firstSyncTimeout(), log);
        List<Entry> entries = RowsOfRefresh.find(resource.namespace)
                .map(List::stream)
                .orElseGet(() -> copy.read(loaded).stream().map(Entry::of))
                .filter(selection::concerns)
                .toList();
        loaded.selections.add(selection);
        loaded.required |= !resource.optional;
        loaded.rows.put(resource.namespace, entries);
        log.info("Loaded " + entries.size() + " configuration rows from " + selection);
        return PropertySources.of(selection, entries, new Activation(resource.profiles, binder, log));
    }

    private static LoadedConfig loaded(ConfigurableBootstrapContext context) {
        if (!context.isRegistered(LoadedConfig.class)) {
            LoadedConfig loaded = new LoadedConfig();
            context.register(LoadedConfig.class, InstanceSupplier.of(loaded));
            context.addCloseListener(event -> {
                ConfigurableApplicationContext application = event.getApplicationContext();
                application.getBeanFactory().registerSingleton("corrosionLoadedConfig", loaded);
                application.addBeanFactoryPostProcessor(new ExpressionGuard(application.getEnvironment()));
            });
        }
        return Objects.requireNonNull(context.get(LoadedConfig.class));
    }
}
