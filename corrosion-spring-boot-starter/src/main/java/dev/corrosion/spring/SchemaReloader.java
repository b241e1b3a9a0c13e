package dev.corrosion.spring;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Internal;
import dev.corrosion.SchemaPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the schema files of the application again while it runs, for example after an operator has added one. */
@Internal
public final class SchemaReloader {

    private static final Logger log = LoggerFactory.getLogger(SchemaReloader.class);

    private final Corrosion corrosion;
    private final Supplier<CorrosionOptions> options;
    private final Map<String, Supplier<SchemaPlan>> named;

    /**
     * Creates a reloader.
     *
     * @param options reads the schema files each time
     * @param named reloads each named database
     */
    public SchemaReloader(
            Corrosion corrosion, Supplier<CorrosionOptions> options, Map<String, Supplier<SchemaPlan>> named) {
        this.named = Map.copyOf(named);
        this.corrosion = corrosion;
        this.options = options;
    }

    /**
     * Reads the schema and migrates the database to it, completely or not at all.
     *
     * @return executed steps
     * @throws dev.corrosion.CorrosionException if a file cannot be read or the schema is invalid; nothing has changed
     */
    public synchronized SchemaPlan reload() {
        CorrosionOptions now = options.get();
        SchemaPlan plan = corrosion.migrate(now.schema(), now.allowDestructiveSchema());
        log.info("Reloaded the schema: {}", plan);
        return plan;
    }

    /** Reloads the global database and then each named one, and returns all steps. A failure leaves the earlier ones migrated. */
    public synchronized SchemaPlan reloadAll() {
        List<SchemaPlan.Step> steps = new ArrayList<>(reload().steps());
        named.keySet().stream()
                .sorted()
                .forEachOrdered(database -> steps.addAll(reload(database).steps()));
        return new SchemaPlan(steps);
    }

    /** Like {@link #reload()}, for a named database that this node holds. */
    public synchronized SchemaPlan reload(String database) {
        SchemaPlan plan = Objects.requireNonNull(named.get(database), database).get();
        log.info("Reloaded the schema of database {}: {}", database, plan);
        return plan;
    }
}
