package dev.corrosion.spring.position;

import dev.corrosion.ActorId;
import dev.corrosion.spring.position.ClusterKeys.ClusterKey;
import dev.corrosion.spring.position.Position.Write;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;

/**
 * The text of a position: in Base64, the number of its key, a random nonce, and the content in AES-GCM. So a client can neither
 * forge it nor read versions from it, and gets another text each time. Thread-safe.
 *
 * <p>The content is the {@link Sender}, {@link #NEVER_OLD}, and for each write its database, actor, version and remaining
 * milliseconds. A write expires by the remaining time, so that no wall clock matters.
 */
final class PositionCodec {

    /** Who brings the text to the receiver. */
    enum Sender {
        /** A client that keeps only the last position that it was given, so the next one must include this one. */
        CLIENT,

        /** An application that merges the positions that it gets. */
        APPLICATION
    }

    /** A decoded text. */
    record Content(Sender sender, Position position) {
        static final Content NONE = new Content(Sender.APPLICATION, Position.NONE);
    }

    /** Taken from the remaining time for the way and for the reuse of a text, so that a write which is passed in a circle expires. */
    private static final long TRANSIT_MILLIS = 250;

    /** Release ea968285 reads a time in seconds here, and ignores a text that is an hour old by its own clock. */
    private static final long NEVER_OLD = Long.MAX_VALUE;

    private static final int NONCE_BYTES = 12;
    private static final int TAG_BYTES = 16;
    private static final int PLAIN_BYTES = Integer.BYTES + NONCE_BYTES;
    private static final int HEAD_BYTES = 1 + Long.BYTES;
    private static final int WRITE_BYTES = Integer.BYTES + ActorId.BYTES + Long.BYTES + Short.BYTES;
    private static final int MAX_LENGTH =
            (PLAIN_BYTES + HEAD_BYTES + Position.MAX_WRITES * WRITE_BYTES + TAG_BYTES + 2) / 3 * 4;

    /** Looking a cipher up and expanding its key costs more than a text. There are no more of them than threads that use one at a time. */
    private final Queue<Cipher> idle = new ConcurrentLinkedQueue<>();

    private final Nonces nonces = Nonces.random();

    int randomNumber(long now) {
        return ByteBuffer.wrap(nonces.next(now)).getInt();
    }

    String encode(Content content, ClusterKey key, long now) {
        List<Write> writes = content.position().writes();
        ByteBuffer secret = ByteBuffer.allocate(HEAD_BYTES + writes.size() * WRITE_BYTES)
                .put((byte) (content.sender() == Sender.CLIENT ? 0 : 1))
                .putLong(NEVER_OLD);
        for (Write write : writes) {
            secret.putInt(write.database())
                    .put(write.actor().bytes())
                    .putLong(write.version())
                    .putShort((short) TimeUnit.NANOSECONDS.toMillis(write.expires() - now));
        }
        ByteBuffer text = ByteBuffer.allocate(PLAIN_BYTES + secret.capacity() + TAG_BYTES)
                .putInt(key.number())
                .put(nonces.next(now), 0, NONCE_BYTES);
        try {
            text.put(apply(Cipher.ENCRYPT_MODE, key, text.array(), secret.array(), 0));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("each JDK has AES-GCM", e);
        }
        return Base64.getUrlEncoder().withoutPadding().encodeToString(text.array());
    }

    /** Returns {@link Content#NONE} for a text that is invalid or of another cluster. */
    Content decode(String text, ClusterKeys keys, long now) {
        if (text.length() > MAX_LENGTH) {
            return Content.NONE;
        }
        try {
            byte[] bytes = Base64.getUrlDecoder().decode(text);
            ClusterKey key = bytes.length < PLAIN_BYTES + HEAD_BYTES + TAG_BYTES
                    ? null
                    : keys.find(ByteBuffer.wrap(bytes).getInt());
            if (key == null) {
                return Content.NONE;
            }
            return read(ByteBuffer.wrap(apply(Cipher.DECRYPT_MODE, key, bytes, bytes, PLAIN_BYTES)), now);
        } catch (IllegalArgumentException | BufferUnderflowException | GeneralSecurityException e) {
            return Content.NONE;
        }
    }

    private static Content read(ByteBuffer secret, long now) {
        Sender sender = secret.get() == 0 ? Sender.CLIENT : Sender.APPLICATION;
        secret.position(HEAD_BYTES);
        List<Write> writes = new ArrayList<>();
        while (secret.hasRemaining()) {
            writes.add(new Write(
                    secret.getInt(),
                    new ActorId(new UUID(secret.getLong(), secret.getLong())),
                    secret.getLong(),
                    now + TimeUnit.MILLISECONDS.toNanos(secret.getShort() - TRANSIT_MILLIS)));
        }
        return new Content(sender, new Position(writes));
    }

    /** Encrypts or decrypts the input from an offset on, with the nonce of a text. */
    private byte[] apply(int mode, ClusterKey key, byte[] text, byte[] input, int offset)
            throws GeneralSecurityException {
        Cipher used = idle.poll();
        Cipher cipher = used != null ? used : Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, key.secret(), new GCMParameterSpec(TAG_BYTES * Byte.SIZE, text, Integer.BYTES, NONCE_BYTES));
        byte[] output = cipher.doFinal(input, offset, input.length - offset);
        idle.add(cipher);
        return output;
    }
}
