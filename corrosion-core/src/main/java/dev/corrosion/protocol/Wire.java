package dev.corrosion.protocol;

import dev.corrosion.ActorId;
import dev.corrosion.feature.Feature;
import dev.corrosion.feature.Payload;
import dev.corrosion.feature.Software;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.ledger.VersionRange;
import dev.corrosion.protocol.broadcast.Announcement;
import dev.corrosion.protocol.broadcast.AwaitVersion;
import dev.corrosion.protocol.broadcast.Changes;
import dev.corrosion.protocol.broadcast.EmptyVersions;
import dev.corrosion.protocol.broadcast.VersionHead;
import dev.corrosion.protocol.broadcast.VersionHeld;
import dev.corrosion.protocol.broadcast.Want;
import dev.corrosion.protocol.membership.PushPull;
import dev.corrosion.protocol.membership.SwimPacket;
import dev.corrosion.protocol.message.ClockReading;
import dev.corrosion.protocol.message.Message;
import dev.corrosion.protocol.sync.FetchNotice;
import dev.corrosion.protocol.sync.HandOverReply;
import dev.corrosion.protocol.sync.HandOverRequest;
import dev.corrosion.protocol.sync.LookupMessage;
import dev.corrosion.protocol.sync.SyncMessage;
import java.util.List;
import java.util.Map;

/**
 * Encodes and decodes messages: a byte for the format version, one for the type, then the fields. See docs/internals/protocol.md
 * for the format and {@link Feature} for how to extend it.
 */
public final class Wire {

    /** Format version of this code. */
    public static final int VERSION = 1;

    private Wire() {}

    /** Encodes a message without added fields and without compression. For messages that have neither, and for storage. */
    public static byte[] encode(Message message) {
        return write(message).toBytes();
    }

    /**
     * Encodes a message for one peer.
     *
     * @throws IllegalArgumentException if the peer does not understand it
     */
    public static byte[] encode(Message message, Software peer) {
        byte[] bytes = payload(message).encodedFor(peer);
        if (bytes == null) {
            throw new IllegalArgumentException(message.getClass().getSimpleName()
                    + " requires a feature that the peer does not support: check Peer.understands first");
        }
        return bytes;
    }

    /** Encodes a message for peers of any release. */
    public static Payload payload(Message message) {
        return message instanceof Changes changes && CompressedChanges.suits(changes)
                ? new CompressedChanges(changes)
                : uncompressed(message);
    }

    static Payload uncompressed(Message message) {
        return write(message).toPayload();
    }

    private static ByteWriter write(Message message) {
        ByteWriter out = new ByteWriter(256);
        out.u8(VERSION);
        if (message instanceof SwimPacket packet) {
            out.type(MessageType.SWIM);
            SwimCodec.write(out, packet);
        } else if (message instanceof PushPull pushPull) {
            out.type(MessageType.PUSH_PULL);
            SwimCodec.write(out, pushPull);
        } else if (message instanceof Changes changes) {
            out.type(MessageType.CHANGES);
            ChangeCodec.write(out, changes.parts());
            ChangeCodec.writeKeyTick(out, changes.keyTick());
        } else if (message instanceof EmptyVersions empty) {
            out.type(MessageType.EMPTY_VERSIONS);
            out.actor(empty.actor());
            writeRanges(out, empty.ranges());
        } else if (message instanceof VersionHead head) {
            out.type(MessageType.VERSION_HEAD);
            out.actor(head.actor());
            out.varint(head.version());
        } else if (message instanceof SyncMessage sync) {
            SyncCodec.write(out, sync);
        } else if (message instanceof AwaitVersion await) {
            out.type(MessageType.AWAIT_VERSION);
            out.actor(await.actor());
            out.varint(await.version());
            out.varint(await.timeoutMillis());
        } else if (message instanceof VersionHeld held) {
            out.type(MessageType.VERSION_HELD);
            out.actor(held.actor());
            out.varint(held.version());
        } else if (message instanceof HandOverRequest request) {
            out.type(MessageType.HAND_OVER_REQUEST);
            out.bool(request.fetch());
            writeFlag(out, Feature.STAYING, request.mayWrite());
        } else if (message instanceof HandOverReply reply) {
            out.type(MessageType.HAND_OVER_REPLY);
            out.bool(reply.stopping());
            out.bool(reply.fetching());
            writeFlag(out, Feature.STAYING, reply.unfinished());
        } else if (message instanceof KnownTables tables) {
            out.type(MessageType.KNOWN_TABLES);
            tables.write(out);
        } else if (message instanceof ClockReading clock) {
            out.type(MessageType.CLOCK_READING);
            out.varint(Math.max(0, clock.millis()));
        } else if (message instanceof Announcement announcement) {
            out.type(MessageType.ANNOUNCEMENT);
            BroadcastCodec.write(out, announcement.versions());
        } else if (message instanceof FetchNotice notice) {
            out.type(MessageType.FETCH_NOTICE);
            writeVersions(out, notice.versions());
        } else if (message instanceof LookupMessage lookup) {
            LookupCodec.write(out, lookup);
        } else if (message instanceof Want want) {
            out.type(MessageType.WANT);
            BroadcastCodec.write(out, want.versions());
        } else {
            throw new IllegalArgumentException(
                    "no encoding for " + message.getClass().getName());
        }
        return out;
    }

    private static void writeFlag(ByteWriter out, Feature feature, boolean isSet) {
        if (isSet) {
            out.field(feature, field -> field.bool(true));
        }
    }

    private static boolean readFlag(ByteReader in, Feature feature) {
        ByteReader field = in.field(feature);
        return field != null && field.bool();
    }

    /**
     * Decodes one message.
     *
     * @throws ProtocolException if the bytes are not exactly one message of this format version
     */
    public static Message decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        int version = in.u8();
        if (version != VERSION) {
            throw new ProtocolException("format version " + version + ", but this node uses " + VERSION
                    + ": run the same release on all nodes");
        }
        int number = in.u8();
        MessageType type = MessageType.of(number);
        if (type == null) {
            throw new ProtocolException("unknown message type " + (number & MessageType.MAX_NUMBER));
        }
        try {
            return read(type, (number & EncodedMessage.WITH_FIELDS) == 0 ? in : in.withFields());
        } catch (IllegalArgumentException e) {
            throw new ProtocolException("message of type " + type.number + ": " + e.getMessage(), e);
        }
    }

    private static Message read(MessageType type, ByteReader in) {
        Message message =
                switch (type) {
                    case SWIM -> SwimCodec.readPacket(in);
                    case PUSH_PULL -> SwimCodec.readView(in);
                    case CHANGES -> new Changes(ChangeCodec.read(in), ChangeCodec.readKeyTick(in));
                    case COMPRESSED_CHANGES -> CompressedChanges.read(in);
                    case FETCH_NOTICE -> new FetchNotice(readVersions(in));
                    case LOOKUP_REQUEST -> LookupCodec.readRequest(in);
                    case LOOKUP_ROWS -> LookupCodec.readRows(in);
                    case LOOKUP_END -> LookupCodec.readEnd(in);
                    case EMPTY_VERSIONS -> new EmptyVersions(in.actor(), readRanges(in));
                    case VERSION_HEAD -> new VersionHead(in.actor(), in.number());
                    case AWAIT_VERSION -> new AwaitVersion(in.actor(), in.number(), in.number());
                    case VERSION_HELD -> new VersionHeld(in.actor(), in.number());
                    case HAND_OVER_REQUEST -> new HandOverRequest(in.bool(), readFlag(in, Feature.STAYING));
                    case HAND_OVER_REPLY -> new HandOverReply(in.bool(), in.bool(), readFlag(in, Feature.STAYING));
                    case KNOWN_TABLES -> KnownTables.read(in);
                    case CLOCK_READING -> new ClockReading(in.number());
                    case ANNOUNCEMENT -> new Announcement(BroadcastCodec.read(in));
                    case WANT -> new Want(BroadcastCodec.read(in));
                    default -> SyncCodec.read(type, in);
                };
        in.end();
        return message;
    }

    /**
     * Returns whether a message has a type that this release does not know. Reads only the type, so the bytes need not
     * be a valid message.
     */
    public static boolean isUnknown(byte[] message) {
        return message.length > 1 && message[0] == VERSION && MessageType.of(message[1]) == null;
    }

    /** Returns the number of added fields whose features this release does not know. */
    public static int unknownFields(byte[] message) {
        if (message.length < 2 || message[0] != VERSION || (message[1] & EncodedMessage.WITH_FIELDS) == 0) {
            return 0;
        }
        ByteReader in = new ByteReader(message);
        in.u8();
        in.u8();
        try {
            return (int) in.withFields().features().stream()
                    .filter(feature -> !Feature.SUPPORTED.contains(feature))
                    .count();
        } catch (ProtocolException e) {
            return 0; // decode() reports what is wrong
        }
    }

    static void writeVersions(ByteWriter out, Map<ActorId, RangeSet> all) {
        out.map(all, (actor, versions) -> {
            out.actor(actor);
            writeRanges(out, versions.ranges());
        });
    }

    static Map<ActorId, RangeSet> readVersions(ByteReader in) {
        return in.map(ActorId.BYTES + 1, in::actor, () -> RangeSet.of(readRanges(in)));
    }

    static void writeRanges(ByteWriter out, List<VersionRange> ranges) {
        out.list(ranges, range -> {
            out.varint(range.first());
            out.varint(range.size());
        });
    }

    static List<VersionRange> readRanges(ByteReader in) {
        return in.list(2, () -> {
            long first = in.number();
            long last = first + in.number() - 1;
            if (last > ByteReader.MAX_NUMBER) {
                throw new ProtocolException("a range of versions is out of bounds");
            }
            return new VersionRange(first, last);
        });
    }
}
