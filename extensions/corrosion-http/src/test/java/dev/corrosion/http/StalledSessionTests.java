package dev.corrosion.http;

import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.timeout;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;
import static org.mockito.Mockito.withSettings;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import dev.corrosion.client.protocol.ClientMessage;
import dev.corrosion.client.protocol.Operation;
import dev.corrosion.client.protocol.SessionCodec;
import dev.corrosion.internal.CallOrigin;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.access.Caller;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.test.scheduler.VirtualTimeScheduler;

@Tag("medium")
class StalledSessionTests {

    private static final long PATIENCE_MILLIS = 120_000;

    private final Corrosion corrosion = mock(withSettings().extraInterfaces(NodeInternals.class));
    private final NodeInternals internals = NodeInternals.of(corrosion);

    @Test
    void waitsForClientsThatMayHaveGivenUpOnThisAgent() {
        try (ClientSessions sessions = new ClientSessions(corrosion, mock(), List.of())) {
            VirtualTimeScheduler time = VirtualTimeScheduler.getOrSet();
            List<ClientSession> stalled = List.of(connect(sessions, 1), connect(sessions, 2));
            time.advanceTimeBy(Duration.ofSeconds(16));
            for (ClientSession session : stalled) {
                session.receive(SessionCodec.encode(new ClientMessage.Ping()));
                session.closed(false);
            }
            connect(sessions, 1);

            connect(sessions, 3).closed(false);
            verify(internals, timeout(PATIENCE_MILLIS)).write(CallOrigin.MODULE, left(3));
            verify(internals, never()).write(CallOrigin.MODULE, left(2));

            time.advanceTimeBy(Duration.ofSeconds(10));
            verify(internals, timeout(PATIENCE_MILLIS)).write(CallOrigin.MODULE, left(2));
            verify(internals, never()).write(CallOrigin.MODULE, left(1));
        } finally {
            VirtualTimeScheduler.reset();
        }
    }

    private static ClientSession connect(ClientSessions sessions, int client) {
        ClientSession session = sessions.open(Caller.TRUSTED, mock());
        session.receive(SessionCodec.encode(new ClientMessage.Hello(new UUID(0, client), "orders")));
        session.receive(SessionCodec.encode(
                new ClientMessage.Call(1, 0, new Operation.OnDisconnect("row", List.of(left(client))))));
        return session;
    }

    private static Statement left(int client) {
        return Statement.of("DELETE FROM services WHERE port = " + client);
    }

    @Test
    void registrationsDoNotWaitForTheThreadsOfOtherWrites() {
        Statement bulk = Statement.of("DELETE FROM todo");
        CompletableFuture<WriteResult> written = new CompletableFuture<>();
        WriteResult result = mock();
        when(corrosion.write(bulk)).thenAnswer(call -> written.join());
        when(corrosion.write(left(2))).thenReturn(result);
        when(internals.hasPriority(List.of(left(1)))).thenReturn(true);
        when(internals.hasPriority(List.of(left(2)))).thenReturn(true);
        try (ClientSessions sessions = new ClientSessions(corrosion, mock(), List.of())) {
            for (int i = 0; i < Workers.THREADS; i++) {
                sessions.execute(Caller.TRUSTED, new Operation.Write(List.of(bulk), null))
                        .subscribe();
            }
            sessions.execute(Caller.TRUSTED, new Operation.Write(List.of(left(2)), null))
                    .blockLast(Duration.ofMillis(PATIENCE_MILLIS));
            connect(sessions, 1).closed(false);
            verify(internals, timeout(PATIENCE_MILLIS)).write(CallOrigin.MODULE, left(1));
            written.complete(result);
        }
    }
}
