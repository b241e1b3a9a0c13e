package dev.corrosion.http;

import dev.corrosion.Statement;
import dev.corrosion.client.protocol.AgentMessage;
import dev.corrosion.client.protocol.ClientMessage;
import dev.corrosion.client.protocol.Failure;
import dev.corrosion.client.protocol.Operation;
import dev.corrosion.client.protocol.SessionCodec;
import dev.corrosion.internal.access.Caller;
import dev.corrosion.internal.access.RefusedException;
import dev.corrosion.internal.access.WriteAccess;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Session of a client that is connected to this node as its agent. It executes operations, and statements that the client has
 * left for when it is gone. The server calls all methods on the event loop of the connection.
 */
public final class ClientSession {

    /** Maximum number of operations of a client that run at a time. */
    static final int MAX_CALLS = 4096;

    /** Maximum number of keys and of statements that a client may leave. */
    static final int MAX_LEFT_STATEMENTS = 256;

    private static final Pattern CALL_ID = Pattern.compile("\\{\"type\":\"Call\",\"id\":(\\d+),");

    /** Connection to the client. */
    public interface Output {

        /** Sends a line. May be called by any thread. */
        void send(byte[] line);

        /** Returns whether more can be sent without filling the memory. */
        boolean isWritable();

        /** Closes the connection. */
        void close();
    }

    private final ClientSessions sessions;
    private final Caller caller;
    private final Output output;
    private final Map<Long, SessionStream> streams = new ConcurrentHashMap<>();
    private final Map<String, List<Statement>> onDisconnect = new LinkedHashMap<>();
    private final SessionStalls stalls = new SessionStalls();
    private @Nullable UUID client;
    private boolean decimals;

    ClientSession(ClientSessions sessions, Caller caller, Output output) {
        this.sessions = sessions;
        this.caller = caller;
        this.output = output;
    }

    /**
     * Handles a message of the client.
     *
     * @param line the message without its line end
     * @throws IllegalArgumentException if it is invalid
     */
    public void receive(byte[] line) {
        stalls.heard();
        ClientMessage message = SessionCodec.decode(line);
        if (message instanceof ClientMessage.Hello hello) {
            if (client != null) {
                throw new IllegalArgumentException("a session has one Hello");
            }
            client = hello.client();
            decimals = hello.decimals();
            sessions.greet(hello.client(), this);
        } else if (client == null) {
            throw new IllegalArgumentException("a session begins with Hello");
        } else if (message instanceof ClientMessage.Call call) {
            call(call);
        } else if (message instanceof ClientMessage.Demand demand) {
            SessionStream stream = streams.get(demand.id());
            if (stream != null) {
                stream.demand(demand.results());
            }
        } else if (message instanceof ClientMessage.Cancel cancel) {
            SessionStream stream = streams.remove(cancel.id());
            if (stream != null) {
                stream.cancel();
            }
        } else if (message instanceof ClientMessage.Ping) {
            send(new AgentMessage.Pong());
        }
    }

    /**
     * Fails a call that cannot be decoded as a whole.
     *
     * @param head start of the message
     * @param reason thrown if that start has no id
     */
    public void refuse(byte[] head, RuntimeException reason) {
        stalls.heard();
        Matcher id = CALL_ID.matcher(new String(head, StandardCharsets.US_ASCII));
        if (!id.lookingAt()) {
            throw reason;
        }
        fail(Long.parseLong(id.group(1)), String.valueOf(reason.getMessage()));
    }

    private void call(ClientMessage.Call call) {
        Operation operation = call.operation();
        if (operation == null) {
            fail(call.id(), "this agent does not support the operation: update it");
        } else if (operation instanceof Operation.OnDisconnect leave) {
            leave(call.id(), leave);
        } else if (streams.size() >= MAX_CALLS) {
            fail(call.id(), "this client has " + MAX_CALLS + " operations running: end some of them first");
        } else {
            SessionStream stream = new SessionStream(this, call.id(), operation.resultType(), decimals);
            streams.put(call.id(), stream);
            stream.demand(call.demand());
            sessions.execute(caller, operation).subscribe(stream);
        }
    }

    private void leave(long id, Operation.OnDisconnect leave) {
        try {
            leave.statements().forEach(statement -> WriteAccess.requireForLater(caller, statement));
        } catch (RefusedException e) {
            fail(id, String.valueOf(e.getMessage()));
            return;
        }
        onDisconnect.remove(leave.key());
        int others = onDisconnect.values().stream().mapToInt(List::size).sum();
        if (others + leave.statements().size() > MAX_LEFT_STATEMENTS) {
            fail(id, "a client may leave " + MAX_LEFT_STATEMENTS + " statements");
            return;
        }
        if (!leave.statements().isEmpty()) {
            onDisconnect.put(leave.key(), leave.statements());
        }
        send(new AgentMessage.End(id));
    }

    private void fail(long id, String message) {
        send(new AgentMessage.Failed(id, Failure.of(Failure.Kind.OTHER, message)));
    }

    void send(AgentMessage message) {
        output.send(SessionCodec.encode(message));
    }

    Output output() {
        return output;
    }

    /** Called by any thread when an operation has ended. */
    void ended(long id) {
        streams.remove(id);
    }

    /** Asks the client to continue with another agent, or later, and to complete its transactions before. */
    public void stop() {
        send(new AgentMessage.Stopping());
    }

    /** Sends what has been waiting because the client did not read. */
    public void writable() {
        streams.values().forEach(SessionStream::pull);
    }

    /**
     * Ends the session after its connection was closed.
     *
     * @param stopping whether this node has closed it in order to stop. The client is then still there
     */
    public void closed(boolean stopping) {
        streams.values().forEach(SessionStream::cancel);
        streams.clear();
        UUID known = client;
        if (known != null && sessions.end(known, this) && !stopping && !onDisconnect.isEmpty()) {
            sessions.executeLeft(
                    known,
                    caller,
                    stalls.ended(),
                    onDisconnect.values().stream().flatMap(List::stream).toList());
        }
    }
}
