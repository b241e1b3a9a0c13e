package dev.corrosion.postgres.server;

import dev.corrosion.Corrosion;
import dev.corrosion.internal.Threads;
import dev.corrosion.internal.access.AccessToken;
import dev.corrosion.internal.access.Caller;
import dev.corrosion.internal.access.LocalUsers;
import dev.corrosion.internal.access.TokenFile;
import dev.corrosion.postgres.protocol.FatalException;
import dev.corrosion.postgres.protocol.Message;
import dev.corrosion.postgres.protocol.MessageWriter;
import dev.corrosion.postgres.protocol.ScramExchange;
import dev.corrosion.postgres.protocol.ScramUsers;
import dev.corrosion.postgres.type.PgBuffer;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** First part of a connection: TLS, the startup message and authentication. Nothing else is read before they are complete. */
final class Startup {

    /** Limit for all messages of this part, as in PostgreSQL. */
    static final int MAX_BYTES = 10_000;

    /** User whose password is the token in the port's {@link TokenFile}. */
    static final String USER_OF_FILE = "corrosion";

    private static final int HEADER = 2 * Integer.BYTES;
    private static final int CANCEL_REQUEST = 80_877_102;
    private static final int TLS_REQUEST = 80_877_103;
    private static final int GSS_REQUEST = 80_877_104;
    private static final int PROTOCOL_3_0 = 3 << Short.SIZE;

    private static final int SASL = 10;
    private static final int SASL_CONTINUE = 11;
    private static final int SASL_FINAL = 12;

    private final PostgresOptions options;
    private final Supplier<ScramUsers<AccessToken>> users;
    private final @Nullable LocalUsers localUsers;
    private final Wire wire;

    /**
     * @param users called when a client authenticates, since the keys of the passwords take a while
     * @param localUsers null if clients need a token or a certificate
     */
    Startup(
            PostgresOptions options,
            Supplier<ScramUsers<AccessToken>> users,
            @Nullable LocalUsers localUsers,
            Wire wire) {
        this.localUsers = localUsers;
        this.options = options;
        this.users = users;
        this.wire = wire;
    }

    /**
     * Request of a client.
     *
     * @param parameters parameters of the startup message; null for a request to cancel the statement of another session
     * @param processId session to cancel
     * @param secret proof that the client began that session
     */
    record Request(@Nullable Map<String, String> parameters, int processId, int secret) {}

    /**
     * Reads up to the startup message, and begins TLS if the client wants it.
     *
     * @throws EOFException if the client only looked whether the port is open
     */
    Request request() throws IOException {
        while (true) {
            Message message = read();
            int code = message.readInt();
            switch (code) {
                case TLS_REQUEST -> beginTls();
                case GSS_REQUEST -> answer('N');
                case CANCEL_REQUEST -> {
                    return new Request(null, message.readInt(), message.readInt());
                }
                default -> {
                    Map<String, String> parameters = parameters(message, code);
                    if (options.tls() != null && !isEncrypted()) {
                        throw new FatalException("28000", "the server requires TLS: connect with sslmode=require");
                    }
                    return new Request(parameters, 0, 0);
                }
            }
        }
    }

    private boolean isEncrypted() {
        return wire.socket() instanceof SSLSocket;
    }

    /** Reads without a buffer: what follows may belong to TLS. */
    private Message read() throws IOException {
        InputStream in = wire.socket().getInputStream();
        byte[] header = in.readNBytes(Integer.BYTES);
        if (header.length < Integer.BYTES) {
            throw new EOFException("the connection was closed before the startup message");
        }
        int length = Message.of(header).readInt();
        if (length < HEADER || length > MAX_BYTES) {
            throw new FatalException(
                    "08P01", "the first message has an impossible length: this port is for clients of PostgreSQL");
        }
        byte[] body = in.readNBytes(length - Integer.BYTES);
        if (body.length < length - Integer.BYTES) {
            throw new EOFException("the connection was closed within the startup message");
        }
        return Message.of(body);
    }

    private void answer(char answer) throws IOException {
        wire.socket().getOutputStream().write(answer);
    }

    private void beginTls() throws IOException {
        TlsUpgrade tls = options.tls();
        if (isEncrypted()) {
            throw new FatalException("08P01", "TLS was requested twice");
        }
        if (tls == null) {
            answer('N');
            return;
        }
        answer('S');
        wire.upgrade(tls.upgrade(wire.socket()), MAX_BYTES);
    }

    private Map<String, String> parameters(Message message, int version) throws IOException {
        if (version >> Short.SIZE != PROTOCOL_3_0 >> Short.SIZE) {
            throw new FatalException(
                    "0A000",
                    "clients must use version 3.0 of the protocol, not " + (version >>> Short.SIZE) + "."
                            + (version & 0xffff));
        }
        Map<String, String> parameters = new HashMap<>();
        for (String name = message.readString(); !name.isEmpty(); name = message.readString()) {
            parameters.put(name, message.readString());
        }
        message.requireEnd();
        List<String> unknown = parameters.keySet().stream()
                .filter(name -> name.startsWith("_pq_."))
                .toList();
        if (version != PROTOCOL_3_0 || !unknown.isEmpty()) {
            PgBuffer body = wire.out().begin('v').writeInt(PROTOCOL_3_0).writeInt(unknown.size());
            unknown.forEach(name -> MessageWriter.string(body, name));
            wire.out().end();
        }
        parameters.keySet().removeAll(unknown);
        if (parameters.getOrDefault("user", "").isEmpty()) {
            throw new FatalException("28000", "the connection needs a user name");
        }
        if (!parameters.getOrDefault("replication", "false").matches("(?i)false|off|no|0")) {
            throw new FatalException("0A000", "streaming replication is not supported");
        }
        return parameters;
    }

    /**
     * Authenticates a client by its token or, if there are no tokens, by its certificate or local user.
     *
     * @throws FatalException if the user does not exist or the password is wrong
     */
    Caller authenticate(String user, Corrosion database) throws IOException {
        if (localUsers == null) {
            return options.users().isEmpty() ? Caller.TRUSTED : byPassword(user);
        }
        if (localUsers.token() != null && user.equals(USER_OF_FILE)) {
            return byPassword(user);
        }
        Socket socket = wire.socket();
        boolean all = Threads.join(localUsers.hasAllRights(
                new InetSocketAddress(socket.getInetAddress(), socket.getPort()),
                new InetSocketAddress(socket.getLocalAddress(), socket.getLocalPort())));
        return all ? Caller.TRUSTED : Caller.otherUserOf(database);
    }

    private Caller byPassword(String user) throws IOException {
        ScramExchange<AccessToken> exchange = new ScramExchange<>(users.get(), user);
        PgBuffer mechanisms = wire.out().begin('R').writeInt(SASL);
        MessageWriter.string(mechanisms, ScramExchange.MECHANISM).writeByte(0);
        wire.out().end();
        wire.out().flush();

        Message first = password();
        String mechanism = first.readString();
        byte[] data = first.readValue();
        if (!mechanism.equals(ScramExchange.MECHANISM) || data == null) {
            throw new FatalException("08P01", "clients must authenticate by SCRAM-SHA-256");
        }
        send(SASL_CONTINUE, exchange.first(data));
        wire.out().flush();

        Message last = password();
        byte[] signature = exchange.last(last.readBytes(last.remaining()));
        if (signature == null) {
            throw new FatalException(
                    "28P01",
                    "wrong password or unknown user \"" + user
                            + "\": the user is the name of an access token, and the password is the token");
        }
        send(SASL_FINAL, signature);
        return Objects.requireNonNull(exchange.user()).caller();
    }

    private void send(int step, byte[] data) throws IOException {
        wire.out().begin('R').writeInt(step).write(data);
        wire.out().end();
    }

    private Message password() throws IOException {
        Message message = wire.in().next();
        if (message == null) {
            throw new EOFException("the client closed the connection instead of sending a password");
        }
        if (message.type() != 'p') {
            throw new FatalException(
                    "08P01", "clients must authenticate first, but sent a message of type " + message.type());
        }
        return message;
    }
}
