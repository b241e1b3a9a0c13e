package dev.corrosion.config;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.boot.origin.PropertySourceOrigin;
import org.springframework.core.env.CompositePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;

/**
 * Property source with all rows of one import, present even if there are none. A refresh replaces property sources by
 * name and keeps those that the new environment does not contain, so the values of deleted rows would remain otherwise.
 */
final class ImportedSource extends CompositePropertySource implements OriginLookup<String> {

    private @Nullable Consumer<Binder> pending;

    ImportedSource(String name) {
        super(name);
    }

    /** Goes by the name, since libraries for decryption wrap each property source. */
    static boolean isFromTable(@Nullable Object source) {
        return source instanceof PropertySource<?> named
                && named.getName().startsWith(CorrosionConfigDataLocationResolver.PREFIX);
    }

    /** @param reader returns property sources; each overrides those before it */
    void fillLater(ImportedSource overridden, Function<Binder, List<MapPropertySource>> reader) {
        pending = binder -> {
            List<MapPropertySource> layers = reader.apply(binder);
            Overrides overrides = new Overrides();
            for (int i = layers.size() - 1; i >= 0; i--) {
                MapPropertySource layer = layers.get(i);
                Map<String, Object> winning = new LinkedHashMap<>();
                Map<String, Object> losing = new LinkedHashMap<>();
                layer.getSource().forEach((key, value) -> (overrides.covers(key) ? losing : winning).put(key, value));
                layer.getSource().keySet().forEach(overrides::add);
                add(layer.getName(), winning);
                overridden.add(layer.getName(), losing);
            }
        };
    }

    private void add(String name, Map<String, Object> values) {
        if (!values.isEmpty()) {
            addPropertySource(new OriginTrackedMapPropertySource(name, values));
        }
    }

    /** Reads the rows from where these properties say, unless that has been done. */
    void fill(Binder binder) {
        Consumer<Binder> reader = pending;
        pending = null;
        if (reader != null) {
            reader.accept(binder);
        }
    }

    @Override
    public @Nullable Origin getOrigin(String key) {
        return getPropertySources().stream()
                .filter(source -> source.containsProperty(key))
                .findFirst()
                .map(source -> PropertySourceOrigin.get(source, key))
                .orElse(null);
    }
}
