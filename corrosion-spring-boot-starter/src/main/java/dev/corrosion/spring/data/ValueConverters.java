package dev.corrosion.spring.data;

import dev.corrosion.JavaValues;
import dev.corrosion.jdbc.JdbcTimes;
import dev.corrosion.values.internal.ValueType;
import java.sql.JDBCType;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.core.convert.converter.GenericConverter;
import org.springframework.data.convert.ReadingConverter;
import org.springframework.data.convert.WritingConverter;
import org.springframework.data.jdbc.core.mapping.JdbcValue;

/** Converters for types that Spring Data JDBC would store in another format or not read back. */
final class ValueConverters {

    private static final List<Class<?>> WRITTEN = ValueType.directTypes();

    private static final List<Class<?>> READ = Stream.concat(
                    WRITTEN.stream(), Stream.of(Boolean.class, java.util.Date.class, java.sql.Timestamp.class))
            .toList();

    private ValueConverters() {}

    static Collection<Object> all() {
        return List.of(new ToDatabase(), new FromDatabase());
    }

    /** Passes values unchanged to the DataSource, which converts them. */
    @WritingConverter
    static final class ToDatabase implements GenericConverter {

        @Override
        public Set<ConvertiblePair> getConvertibleTypes() {
            return WRITTEN.stream()
                    .map(type -> new ConvertiblePair(type, JdbcValue.class))
                    .collect(Collectors.toSet());
        }

        @Override
        public @Nullable Object convert(@Nullable Object source, TypeDescriptor from, TypeDescriptor to) {
            return source == null ? null : JdbcValue.of(source, JDBCType.JAVA_OBJECT);
        }
    }

    /** Converts values from the storage types of SQLite, and times from their stored texts. */
    @ReadingConverter
    static final class FromDatabase implements GenericConverter {

        @Override
        public Set<ConvertiblePair> getConvertibleTypes() {
            Set<ConvertiblePair> pairs = new HashSet<>();
            for (Class<?> type : READ) {
                Stream.concat(Stream.of(String.class, Number.class, byte[].class), JdbcTimes.CLASSES.stream())
                        .forEach(stored -> pairs.add(new ConvertiblePair(stored, type)));
            }
            JdbcTimes.CLASSES.forEach(time -> pairs.add(new ConvertiblePair(time, String.class)));
            return pairs;
        }

        @Override
        public @Nullable Object convert(@Nullable Object source, TypeDescriptor from, TypeDescriptor to) {
            return source == null ? null : JavaValues.read(JdbcTimes.stored(source), to.getType());
        }
    }
}
