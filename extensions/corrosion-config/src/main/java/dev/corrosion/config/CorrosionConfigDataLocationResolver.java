package dev.corrosion.config;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.Profiles;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.io.ResourceLoader;

/**
 * Resolves the locations {@code corrosion:} and {@code corrosion:namespace} of {@code spring.config.import}, optionally
 * prefixed with {@code optional:}. They are resolved after the profiles have been activated, because the profiles
 * determine which rows are imported.
 */
@Order(Ordered.HIGHEST_PRECEDENCE) // sees all locations
final class CorrosionConfigDataLocationResolver implements ConfigDataLocationResolver<ConfigImport> {

    static final String PREFIX = "corrosion:";

    static final String DEFAULT_NAMESPACE = "default";

    /** Application name of rows that apply to all applications. */
    static final String SHARED = "application";

    private static final Pattern OF_OTHER_SERVER =
            Pattern.compile("(?!corrosion:|file:|classpath\\*?:|configtree:|env:)[\\w-]{2,}:.*");

    private final List<ConfigImport> imports = new ArrayList<>();

    private final ResourceLoader resources;

    CorrosionConfigDataLocationResolver(ResourceLoader resources) {
        this.resources = resources;
    }

    @Override
    public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        if (OF_OTHER_SERVER.matcher(location.getValue()).matches()) {
            // Its address may be in the table.
            imports.forEach(earlier -> earlier.source.fill(context.getBinder()));
        }
        return location.hasPrefix(PREFIX);
    }

    @Override
    public List<ConfigImport> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return List.of();
    }

    @Override
    public List<ConfigImport> resolveProfileSpecific(
            ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles profiles) {
        String namespace = location.getNonPrefixedValue(PREFIX).strip();
        ConfigImport resolved = new ConfigImport(
                namespace.isEmpty() ? DEFAULT_NAMESPACE : namespace,
                location.isOptional(),
                profiles.getAccepted(),
                resources);
        imports.add(resolved);
        return List.of(resolved);
    }
}
