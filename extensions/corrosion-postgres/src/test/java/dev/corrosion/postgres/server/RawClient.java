package dev.corrosion.postgres.server;

import dev.corrosion.postgres.protocol.Message;
import dev.corrosion.postgres.protocol.MessageReader;
import dev.corrosion.postgres.type.PgBuffer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Client that sends single messages and shows the answers as text. */
final class RawClient implements AutoCloseable {

    private final Socket socket;
    private final MessageReader in;
    int processId;
    int secret;

    RawClient(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(120_000);
        socket.setTcpNoDelay(true);
        in = new MessageReader(socket.getInputStream(), 1 << 20);
    }

    /** Connects without authentication. */
    static RawClient connect(int port) throws IOException {
        RawClient client = new RawClient(port);
        client.startup(3 << 16, "user", "test");
        client.answers();
        return client;
    }

    void send(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    void startup(int version, String... parameters) throws IOException {
        PgBuffer message = new PgBuffer().writeInt(0).writeInt(version);
        for (String text : parameters) {
            message.writeText(text).writeByte(0);
        }
        message.writeByte(0);
        message.setInt(0, message.size());
        send(message.toByteArray());
    }

    /** Creates a message: texts end with a zero, a Byte, Short or Integer has its own size. */
    static byte[] message(char type, Object... fields) {
        PgBuffer message = new PgBuffer().writeByte(type).writeInt(0);
        for (Object field : fields) {
            if (field instanceof String text) {
                message.writeText(text).writeByte(0);
            } else if (field instanceof byte[] bytes) {
                message.write(bytes);
            } else if (field instanceof Character character) {
                message.writeByte(character);
            } else if (field instanceof Short number) {
                message.writeShort(number);
            } else {
                message.writeInt((Integer) field);
            }
        }
        message.setInt(1, message.size() - 1);
        return message.toByteArray();
    }

    /** Sends messages in one piece. */
    RawClient send(byte[]... messages) throws IOException {
        PgBuffer all = new PgBuffer();
        for (byte[] message : messages) {
            all.write(message);
        }
        send(all.toByteArray());
        return this;
    }

    /** Returns the answers up to ReadyForQuery or the end of the connection. */
    List<String> answers() throws IOException {
        List<String> answers = new ArrayList<>();
        String answer;
        do {
            answer = answer();
            answers.add(answer == null ? "closed" : answer);
        } while (answer != null && !answer.startsWith("Z"));
        return answers;
    }

    @Nullable String answer() throws IOException {
        Message message = in.next();
        if (message == null) {
            return null;
        }
        char type = message.type();
        return switch (type) {
            case 'E' -> error(message);
            case 'D' -> row(message);
            case 'C' -> "C " + message.readString();
            case 'Z' -> "Z " + (char) message.readByte();
            case 'K' -> {
                processId = message.readInt();
                secret = message.readInt();
                yield "K";
            }
            case 'T' -> "T " + message.readShort();
            case 'S' -> "S " + message.readString() + "=" + message.readString();
            default -> String.valueOf(type);
        };
    }

    private static String row(Message message) {
        List<String> cells = new ArrayList<>();
        for (int i = message.readShort(); i > 0; i--) {
            byte[] value = message.readValue();
            cells.add(value == null ? "null" : new String(value, StandardCharsets.UTF_8));
        }
        return "D " + String.join("|", cells);
    }

    private static String error(Message message) {
        StringBuilder text = new StringBuilder("E");
        for (int type = message.readByte(); type != 0; type = message.readByte()) {
            String value = message.readString();
            if (type == 'S' || type == 'C' || type == 'M') {
                text.append(' ').append(value);
            }
        }
        return text.toString();
    }

    boolean hasAnswer() throws IOException {
        return socket.getInputStream().available() > 0;
    }

    int read() throws IOException {
        return socket.getInputStream().read();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
