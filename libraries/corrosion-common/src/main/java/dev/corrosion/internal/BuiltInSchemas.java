package dev.corrosion.internal;

import dev.corrosion.CorrosionOptions;
import java.util.Set;

/** Tells the schema sources of Corrosion's modules from those of an application. */
public final class BuiltInSchemas {

    public static final String DISCOVERY = "corrosion-discovery";
    public static final String CONFIG = "corrosion-config";
    public static final String DELIVERIES = "corrosion-deliveries";

    private static final Set<String> ALL = Set.of(DISCOVERY, CONFIG, DELIVERIES);

    private BuiltInSchemas() {}

    /** Returns whether the application declares tables of its own. */
    public static boolean hasOwnTables(CorrosionOptions options) {
        return options.schema().stream()
                .anyMatch(
                        source -> !ALL.contains(source.name()) && !source.sql().isBlank());
    }

    /** Returns whether the node serves only discovery, which loses nothing by an empty start, since instances register again. */
    public static boolean hasOnlyDiscovery(CorrosionOptions options) {
        return !options.schema().isEmpty()
                && options.schema().stream().allMatch(source -> source.name().equals(DISCOVERY));
    }
}
