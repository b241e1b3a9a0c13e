package dev.corrosion.config;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.core.io.ResourceLoader;

/**
 * Import of a namespace. Its property source is filled later: Spring Boot resolves the imports of {@code application.properties}
 * before it reads the files of profiles, which may name another cluster or switch Corrosion off.
 */
final class ConfigImport extends ConfigDataResource {

    final String namespace;
    final boolean optional;
    final List<String> profiles;
    final ResourceLoader resources;
    final ImportedSource source;

    /**
     * Values that other rows override. Spring Boot takes a list from the first property source that has it, and would mix
     * the elements of several lists in one. They are not dropped, since they may be the entries of a map.
     */
    final ImportedSource overridden;

    ConfigImport(String namespace, boolean optional, List<String> profiles, ResourceLoader resources) {
        this.namespace = namespace;
        this.optional = optional;
        this.profiles = List.copyOf(profiles);
        this.resources = resources;
        this.source = new ImportedSource(toString());
        this.overridden = new ImportedSource(this + " (overridden)");
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ConfigImport that && namespace.equals(that.namespace);
    }

    @Override
    public int hashCode() {
        return namespace.hashCode();
    }

    @Override
    public String toString() {
        return CorrosionConfigDataLocationResolver.PREFIX + namespace;
    }
}
