package dev.corrosion.config;

import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.boot.origin.PropertySourceOrigin;
import org.springframework.core.env.CompositePropertySource;
import org.springframework.core.env.PropertySource;

/**
 * Property source with all rows of one import, present even if there are none. A refresh replaces property sources by
 * name and keeps those that the new environment does not contain, so the values of deleted rows would remain otherwise.
 */
final class ImportedSource extends CompositePropertySource implements OriginLookup<String> {

    private @Nullable Function<Binder, List<PropertySource<?>>> pending;

    ImportedSource(String name) {
        super(name);
    }

    /** @param reader returns property sources; each overrides those before it */
    void fillLater(Function<Binder, List<PropertySource<?>>> reader) {
        pending = reader;
    }

    /** Reads the rows from where these properties say, unless that has been done. */
    void fill(Binder binder) {
        Function<Binder, List<PropertySource<?>>> reader = pending;
        pending = null;
        if (reader != null) {
            reader.apply(binder).forEach(this::addFirstPropertySource);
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
