package dev.corrosion.client.protocol;

import dev.corrosion.ActorId;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Prints a sample of each message, result and enum constant, as the jars on the class path encode it. Each line begins with the
 * name of the type. Run it with the jars of a release, and replace {@code released-messages.txt} by its output.
 */
final class MessageRecorder {

    /** At least the number of alternatives of any type. */
    private static final int VARIANTS = 40;

    private static final UUID ID = UUID.fromString("01234567-89ab-4def-8123-456789abcdef");
    private static final List<@Nullable Object> VALUES =
            Arrays.asList(null, Long.MIN_VALUE, 2.0, Double.POSITIVE_INFINITY, "Zoë \"\n", new byte[] {0, -1});
    private static final Map<Type, Object> SIMPLE = Map.ofEntries(
            Map.entry(String.class, "text"),
            Map.entry(UUID.class, ID),
            Map.entry(ActorId.class, ActorId.parse(ID.toString())),
            Map.entry(Duration.class, Duration.ofMillis(1500)),
            Map.entry(Instant.class, Instant.ofEpochMilli(1_700_000_000_123L)),
            Map.entry(Path.class, Path.of("corrosion.db")),
            Map.entry(InetSocketAddress.class, new InetSocketAddress(InetAddress.getLoopbackAddress(), 8787)),
            Map.entry(long.class, 7L),
            Map.entry(Long.class, 7L),
            Map.entry(int.class, 3),
            Map.entry(Integer.class, 3),
            Map.entry(boolean.class, true),
            Map.entry(double.class, 0.5),
            Map.entry(OptionalLong.class, OptionalLong.of(7)),
            Map.entry(Object.class, new byte[] {1}),
            Map.entry(Statement.class, Statement.of("SELECT ?, ?, ?, ?, ?, ?", VALUES.toArray())),
            Map.entry(Row.class, Row.of(List.of("a", "b", "c", "d", "e", "f"), VALUES.toArray())));

    private final Set<String> lines = new TreeSet<>();
    private final Set<Object> seen = new HashSet<>();
    private int variant;

    private MessageRecorder() {}

    public static void main(String[] arguments) throws ReflectiveOperationException {
        MessageRecorder recorder = new MessageRecorder();
        for (; recorder.variant < VARIANTS; recorder.variant++) {
            recorder.add(AgentMessage.class, AgentMessage.Failed.class);
            recorder.add(AgentMessage.class, AgentMessage.class);
            recorder.add(ClientMessage.class, ClientMessage.class);
            for (Class<?> operation : Operation.class.getPermittedSubclasses()) {
                Class<?> result = ((Operation) recorder.add(ClientMessage.class, operation)).resultType();
                if (result != Void.class) {
                    recorder.add(result, result);
                }
            }
        }
        recorder.lines.forEach(System.out::println);
    }

    /** Keeps a sample if it has a record or a constant that the earlier ones lack. */
    private Object add(Class<?> root, Class<?> type) throws ReflectiveOperationException {
        int known = seen.size();
        Object sample = sample(type);
        if (seen.size() > known) {
            Object message = sample instanceof Operation operation ? new ClientMessage.Call(7, 3, operation) : sample;
            lines.add(root.getName() + " " + encode(root, message).strip());
        }
        return sample;
    }

    static String encode(Class<?> type, Object message) {
        byte[] line = message instanceof ClientMessage client
                ? SessionCodec.encode(client)
                : message instanceof AgentMessage agent
                        ? SessionCodec.encode(agent)
                        : SessionCodec.encodeResult(7, message, type, new RowColumns());
        return new String(line, StandardCharsets.UTF_8);
    }

    private Object sample(Type type) throws ReflectiveOperationException {
        Object simple = SIMPLE.get(type);
        if (simple != null) {
            return simple;
        }
        if (type instanceof ParameterizedType generic) {
            Object first = sample(generic.getActualTypeArguments()[0]);
            Type raw = generic.getRawType();
            if (raw == Map.class) {
                return Map.of(first, sample(generic.getActualTypeArguments()[1]));
            }
            return raw == List.class ? List.of(first) : raw == Set.class ? Set.of(first) : Optional.of(first);
        }
        Class<?> plain = (Class<?>) type;
        if (plain.isEnum()) {
            Object constant = choose(plain.getEnumConstants());
            seen.add(constant);
            return constant;
        }
        if (plain.isSealed()) {
            return sample(choose(plain.getPermittedSubclasses()));
        }
        seen.add(plain);
        List<Object> values = new ArrayList<>();
        for (RecordComponent component : plain.getRecordComponents()) {
            values.add(sample(component.getGenericType()));
        }
        return plain.getDeclaredConstructor(Arrays.stream(plain.getRecordComponents())
                        .map(RecordComponent::getType)
                        .toArray(Class<?>[]::new))
                .newInstance(values.toArray());
    }

    private <T> T choose(T[] alternatives) {
        return alternatives[variant % alternatives.length];
    }
}
