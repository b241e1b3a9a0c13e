package dev.corrosion.postgres.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.postgres.type.PgException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MessageReaderTests {

    /** Returns the bytes in pieces of random size, as a network does. */
    private static InputStream inPieces(byte[] bytes, Random random) {
        return new ByteArrayInputStream(bytes) {
            @Override
            public synchronized int read(byte[] target, int offset, int length) {
                return super.read(target, offset, Math.min(length, 1 + random.nextInt(1000)));
            }
        };
    }

    private static byte[] message(int type, int length, byte... body) {
        return new Bytes().writeByte(type).writeInt(length).write(body).bytes();
    }

    /** Bytes of a client. */
    private static final class Bytes {
        private final ByteArrayOutputStream out = new ByteArrayOutputStream();

        Bytes writeByte(int value) {
            out.write(value);
            return this;
        }

        Bytes writeInt(int value) {
            return writeByte(value >> 24)
                    .writeByte(value >> 16)
                    .writeByte(value >> 8)
                    .writeByte(value);
        }

        Bytes write(byte[] bytes) {
            out.writeBytes(bytes);
            return this;
        }

        byte[] bytes() {
            return out.toByteArray();
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void findsMessagesInPiecesOfAnySize(long seed) throws IOException {
        Random random = new Random(seed);
        List<byte[]> bodies = new ArrayList<>();
        Bytes stream = new Bytes();
        for (int i = 0; i < 200; i++) {
            byte[] body = new byte[random.nextInt(10) == 0 ? random.nextInt(300_000) : random.nextInt(100)];
            random.nextBytes(body);
            bodies.add(body);
            stream.write(message('A' + i % 26, body.length + 4, body));
        }
        MessageReader reader = new MessageReader(inPieces(stream.bytes(), random), 400_000);

        for (int i = 0; i < bodies.size(); i++) {
            Message message = reader.next();

            assertThat(message).isNotNull();
            assertThat(message.type()).isEqualTo((char) ('A' + i % 26));
            assertThat(message.readBytes(message.remaining())).isEqualTo(bodies.get(i));
        }
        assertThat(reader.next()).isNull();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void randomBytesAreMessagesOrErrors(long seed) {
        Random random = new Random(seed);
        for (int i = 0; i < 2000; i++) {
            byte[] bytes = new byte[random.nextInt(200)];
            random.nextBytes(bytes);
            if (bytes.length > 4 && random.nextBoolean()) {
                bytes[1] = 0;
                bytes[2] = 0;
                bytes[3] = 0;
                bytes[4] = (byte) random.nextInt(20);
            }
            assertThat(readAll(bytes, random)).isIn(null, "08P01", "54000", "22021", "EOF");
        }
    }

    /** Reads as the server does. Returns the code of the first error. */
    private static @Nullable String readAll(byte[] bytes, Random random) {
        MessageReader reader = new MessageReader(inPieces(bytes, random), 100);
        try {
            for (Message message = reader.next(); message != null; message = reader.next()) {
                while (message.remaining() > 0) {
                    switch (random.nextInt(4)) {
                        case 0 -> message.readString();
                        case 1 -> message.readValue();
                        case 2 -> message.readShort();
                        default -> message.readByte();
                    }
                }
            }
            return null;
        } catch (PgException e) {
            return e.sqlState();
        } catch (FatalException e) {
            return e.sqlState();
        } catch (IOException e) {
            return e instanceof EOFException ? "EOF" : e.toString();
        }
    }

    @Test
    void refusesMessageBeyondLimitBeforeItArrives() {
        MessageReader reader = new MessageReader(new ByteArrayInputStream(message('Q', 1_000_000)), 999_999);

        assertThatThrownBy(reader::next)
                .isInstanceOf(FatalException.class)
                .hasMessage("a message of 1000000 bytes exceeds the limit of 999999 bytes");
    }

    @Test
    void knowsWhetherNextMessageIsComplete() throws IOException {
        byte[] stream = new Bytes()
                .write(message('S', 4))
                .write(message('S', 4))
                .write(new byte[] {'Q', 0, 0})
                .bytes();
        MessageReader reader = new MessageReader(new ByteArrayInputStream(stream), 100);

        assertThat(reader.hasNext()).isFalse();
        assertThat(reader.next()).isNotNull();
        assertThat(reader.hasNext()).isTrue();
        assertThat(reader.next()).isNotNull();
        assertThat(reader.hasNext()).isFalse();
        assertThatThrownBy(reader::next).isInstanceOf(EOFException.class);
    }
}
