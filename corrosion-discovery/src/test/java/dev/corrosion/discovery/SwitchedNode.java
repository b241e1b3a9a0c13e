package dev.corrosion.discovery;

import dev.corrosion.ActorId;
import dev.corrosion.Corrosion;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SyncState;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.PeerRowsReader;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/** A real node for which a test decides when it is joining, and when its lookups follow another node. */
public final class SwitchedNode {

    public final Corrosion corrosion;
    private final Sinks.Many<SyncState> states = Sinks.many().replay().latest();
    private volatile Optional<String> unavailable = Optional.empty();
    private volatile @Nullable PeerRowsReader reader;

    public SwitchedNode(Corrosion node) {
        corrosion = (Corrosion) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Corrosion.class, NodeInternals.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "unavailable" -> unavailable;
                    case "syncStates" -> states.asFlux();
                    case "followPeers" -> {
                        reader = (PeerRowsReader) arguments[0];
                        yield Flux.never();
                    }
                    default -> ReflectionUtils.invokeMethod(method, node, arguments);
                });
    }

    public void enter(SyncState.Phase phase) {
        SyncState state = new SyncState(phase, false, false, "it is " + phase, false, false, false);
        unavailable = state.unavailable();
        states.tryEmitNext(state).orThrow();
    }

    public PeerRowsReader reader() {
        return Objects.requireNonNull(reader);
    }

    /** Shows the present rows of another node. */
    public void show(Corrosion source) {
        reader().leaveOwnCopyIf(() -> true);
        reader().show(new AllRows(source, Map.of()));
    }

    private record AllRows(Corrosion source, Map<ActorId, Long> versions) implements PeerRowsReader.Rows {

        @Override
        public List<Row> query(Statement statement) {
            return source.query(statement);
        }

        @Override
        public @Nullable List<List<@Nullable Object>> changed(String table) {
            return null;
        }
    }
}
