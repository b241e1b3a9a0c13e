package dev.corrosion.transport.quic.handshake;

import dev.corrosion.ActorId;
import dev.corrosion.feature.Software;
import dev.corrosion.internal.Texts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/**
 * First frame of a link in each direction, called the greeting. Contains the listening address, which differs from the
 * source port of the packets.
 *
 * <p>Encoding: version u8, actor ID 16 bytes, instance i64, port u16, length of the address u8 (4 or 16), address,
 * length of the cluster ID u8, cluster ID in UTF-8, the bytes of {@link Software#encode}, and whether the sender has
 * data u8. Further bytes are ignored, so that later releases can append fields.
 *
 * <p>Certificates cannot contain the software, since they may come from an authority outside the cluster.
 *
 * @param actorId actor ID, which must match the certificate
 * @param instance random number of the opened transport, which distinguishes a restarted peer from a second link
 * @param address listening address of the sender
 * @param cluster cluster ID of the sender
 * @param software software of the sender
 * @param hasData see {@link dev.corrosion.transport.TransportListener#hasData}; true if the sender does not tell
 */
public record HelloFrame(
        ActorId actorId, long instance, InetSocketAddress address, String cluster, Software software, boolean hasData) {

    static final int VERSION = 1;

    private static final int FIXED_BYTES = 1 + ActorId.BYTES + Long.BYTES + Short.BYTES + 3;
    private static final int MAX_PORT = 0xFFFF;

    /** Returns this greeting with another address. */
    public HelloFrame from(InetSocketAddress other) {
        return new HelloFrame(actorId, instance, other, cluster, software, hasData);
    }

    public HelloFrame withData(boolean has) {
        return new HelloFrame(actorId, instance, address, cluster, software, has);
    }

    public byte[] encode() {
        byte[] ip = address.getAddress().getAddress();
        byte[] id = cluster.getBytes(StandardCharsets.UTF_8);
        byte[] announced = software.encode();
        return ByteBuffer.allocate(FIXED_BYTES + ip.length + id.length + announced.length)
                .put((byte) VERSION)
                .put(actorId.bytes())
                .putLong(instance)
                .putShort((short) address.getPort())
                .put((byte) ip.length)
                .put(ip)
                .put((byte) id.length)
                .put(id)
                .put(announced)
                .put((byte) (hasData ? 1 : 0))
                .array();
    }

    /** Decodes a greeting. The message of the exception is written for operators. */
    public static HelloFrame decode(byte[] bytes) throws RefusedException {
        try {
            ByteBuffer buffer = ByteBuffer.wrap(bytes);
            int version = buffer.get();
            if (version != VERSION) {
                throw new RefusedException("the greeting has version " + version + " instead of " + VERSION
                        + ": run the same release on all nodes");
            }
            byte[] actor = new byte[ActorId.BYTES];
            buffer.get(actor);
            long instance = buffer.getLong();
            int port = buffer.getShort() & MAX_PORT;
            byte[] ip = new byte[buffer.get() & 0xFF];
            buffer.get(ip);
            InetAddress host = InetAddress.getByAddress(ip);
            if (port == 0 || host.isAnyLocalAddress()) {
                throw new RefusedException("the advertised address " + host.getHostAddress() + ":" + port
                        + " cannot be reached: set corrosion.cluster.host to the address that other nodes use");
            }
            byte[] id = new byte[buffer.get() & 0xFF];
            buffer.get(id);
            return new HelloFrame(
                    ActorId.of(actor),
                    instance,
                    new InetSocketAddress(host, port),
                    cluster(id),
                    Software.decode(buffer),
                    !buffer.hasRemaining() || buffer.get() != 0);
        } catch (BufferUnderflowException | UnknownHostException | CharacterCodingException e) {
            throw new RefusedException("the greeting is malformed: run the same release on all nodes", e);
        }
    }

    /** Rejects characters that would break lines of the log. */
    private static String cluster(byte[] id) throws CharacterCodingException, RefusedException {
        String cluster =
                StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(id)).toString();
        if (!Texts.printable(cluster).equals(cluster)) {
            throw new RefusedException(
                    "the cluster ID in the greeting contains control characters: change corrosion.cluster.id");
        }
        return cluster;
    }
}
