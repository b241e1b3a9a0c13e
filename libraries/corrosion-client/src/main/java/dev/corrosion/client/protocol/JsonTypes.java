package dev.corrosion.client.protocol;

import dev.corrosion.ActorId;
import dev.corrosion.IpNetwork;
import dev.corrosion.Row;
import dev.corrosion.internal.AddressText;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/** JSON forms of the types that occur in messages. */
final class JsonTypes {

    private static final Map<Type, JsonType<?>> KNOWN = new ConcurrentHashMap<>();

    static {
        text(String.class, text -> text, text -> text);
        text(UUID.class, UUID::toString, UUID::fromString);
        text(ActorId.class, ActorId::toString, ActorId::parse);
        text(Duration.class, Duration::toString, Duration::parse);
        text(Instant.class, Instant::toString, Instant::parse);
        text(Path.class, Path::toString, Path::of);
        text(InetSocketAddress.class, AddressText::of, JsonTypes::parseAddress);
        scalar(long.class, 0L, JsonGenerator::writeNumber, JsonParser::getLongValue);
        scalar(Long.class, null, JsonGenerator::writeNumber, JsonParser::getLongValue);
        scalar(int.class, 0, JsonGenerator::writeNumber, JsonParser::getIntValue);
        scalar(Integer.class, null, JsonGenerator::writeNumber, JsonParser::getIntValue);
        scalar(boolean.class, false, JsonGenerator::writeBoolean, json -> json.currentToken() == JsonToken.VALUE_TRUE);
        scalar(double.class, Double.NaN, JsonTypes::writeDouble, JsonParser::getDoubleValue);
        scalar(
                OptionalLong.class,
                OptionalLong.empty(),
                (json, value) -> value.ifPresentOrElse(json::writeNumber, json::writeNull),
                json -> OptionalLong.of(json.getLongValue()));
        KNOWN.put(Object.class, new SqlValueType());
        KNOWN.put(Row.class, new RowType());
    }

    private JsonTypes() {}

    private static <T> void text(Class<T> type, Function<T, String> format, Function<String, T> parse) {
        KNOWN.put(type, new TextType<>(format, parse));
    }

    private static <T> void scalar(
            Class<T> type, @Nullable T missing, BiConsumer<JsonGenerator, T> writer, Function<JsonParser, T> reader) {
        KNOWN.put(type, new ScalarType<>(missing, writer, reader));
    }

    /** Parses {@code host:port} or {@code [ipv6]:port}. Names are not resolved. */
    private static InetSocketAddress parseAddress(String text) {
        int colon = text.lastIndexOf(':');
        String host = text.substring(0, colon).replaceAll("^\\[|]$", "");
        int port = Integer.parseInt(text.substring(colon + 1));
        try {
            return new InetSocketAddress(IpNetwork.literal(host), port);
        } catch (UnknownHostException e) {
            return InetSocketAddress.createUnresolved(host, port);
        }
    }

    /** NaN is null. */
    private static void writeDouble(JsonGenerator json, double value) {
        if (Double.isFinite(value)) {
            json.writeNumber(value);
        } else {
            json.writeNull();
        }
    }

    /** Returns the JSON form of a type. */
    @SuppressWarnings("unchecked") // the map has the form of each type under the type itself
    static <T> JsonType<T> of(Type type) {
        JsonType<?> known = KNOWN.get(type);
        if (known == null) {
            known = create(type); // not in computeIfAbsent, since types contain others
            KNOWN.put(type, known);
        }
        return (JsonType<T>) known;
    }

    private static JsonType<?> create(Type type) {
        if (type instanceof ParameterizedType generic) {
            Type[] arguments = generic.getActualTypeArguments();
            Type raw = generic.getRawType();
            if (raw == List.class || raw == Set.class) {
                return new CollectionTypes.ArrayType<>(of(arguments[0]), raw == Set.class);
            } else if (raw == Optional.class) {
                return new CollectionTypes.OptionalType<>(of(arguments[0]));
            } else if (raw == Map.class) {
                return new CollectionTypes.MapType<>((TextType<?>) of(arguments[0]), of(arguments[1]));
            }
        } else if (type instanceof Class<?> plain && plain.isEnum()) {
            return new TextType<>(value -> ((Enum<?>) value).name(), name -> constant(plain, name));
        } else if (type instanceof Class<?> plain && plain.isRecord()) {
            return new RecordType<>(plain);
        } else if (type instanceof Class<?> plain && plain.isSealed()) {
            return new SealedType<>(plain);
        }
        throw new IllegalArgumentException("no JSON form for " + type.getTypeName());
    }

    private static @Nullable Object constant(Class<?> type, String name) {
        return Arrays.stream(type.getEnumConstants())
                .filter(constant -> ((Enum<?>) constant).name().equals(name))
                .findFirst()
                .orElse(null);
    }

    private record ScalarType<T>(
            @Nullable T missing, BiConsumer<JsonGenerator, T> writer, Function<JsonParser, T> reader)
            implements JsonType<T> {

        @Override
        public void write(JsonGenerator json, T value, RowColumns columns) {
            writer.accept(json, value);
        }

        @Override
        public T read(JsonParser json, RowColumns columns) {
            return reader.apply(json);
        }
    }
}
