package dev.corrosion.discovery.registration;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The metadata of a registration as a map that writes through. Iterators see the entries of the moment at which they were created. */
final class EditableMetadata extends AbstractMap<String, String> {

    private final Supplier<Map<String, String>> reader;
    private final BiConsumer<String, @Nullable String> writer;

    /** @param writer gets null for an entry that is removed */
    EditableMetadata(Supplier<Map<String, String>> reader, BiConsumer<String, @Nullable String> writer) {
        this.reader = reader;
        this.writer = writer;
    }

    @Override
    public @Nullable String put(String key, @Nullable String value) {
        String former = get(key);
        writer.accept(key, value);
        return former;
    }

    @Override
    public Set<Entry<String, String>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public int size() {
                return reader.get().size();
            }

            @Override
            public Iterator<Entry<String, String>> iterator() {
                return new Entries();
            }
        };
    }

    private final class Entries implements Iterator<Entry<String, String>> {

        private final Iterator<Entry<String, String>> entries =
                reader.get().entrySet().iterator();
        private String last = "";

        @Override
        public boolean hasNext() {
            return entries.hasNext();
        }

        @Override
        public Entry<String, String> next() {
            Entry<String, String> entry = entries.next();
            last = entry.getKey();
            return new SimpleEntry<>(entry) {
                @Override
                public String setValue(String value) {
                    writer.accept(getKey(), value);
                    return super.setValue(value);
                }
            };
        }

        @Override
        public void remove() {
            entries.remove();
            writer.accept(last, null);
        }
    }
}
