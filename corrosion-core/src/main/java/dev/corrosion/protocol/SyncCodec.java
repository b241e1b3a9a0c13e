package dev.corrosion.protocol;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.replica.Tombstones.Epoch;
import dev.corrosion.feature.Feature;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.Fingerprint;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.protocol.sync.HorizonMismatch;
import dev.corrosion.protocol.sync.QuorumView;
import dev.corrosion.protocol.sync.RowsConfirmed;
import dev.corrosion.protocol.sync.RowsIncomplete;
import dev.corrosion.protocol.sync.SnapshotChunk;
import dev.corrosion.protocol.sync.SnapshotHeader;
import dev.corrosion.protocol.sync.SnapshotPending;
import dev.corrosion.protocol.sync.SnapshotRequest;
import dev.corrosion.protocol.sync.SyncBuckets;
import dev.corrosion.protocol.sync.SyncDigest;
import dev.corrosion.protocol.sync.SyncEqual;
import dev.corrosion.protocol.sync.SyncFetch;
import dev.corrosion.protocol.sync.SyncHolds;
import dev.corrosion.protocol.sync.SyncMessage;
import dev.corrosion.protocol.sync.SyncPhase;
import dev.corrosion.protocol.sync.SyncRequest;
import dev.corrosion.protocol.sync.VerifyMessage;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes the messages of anti-entropy: the type, then the fields. */
final class SyncCodec {

    /** The index of a phase is its code on the wire. */
    private static final List<SyncPhase> PHASES =
            List.of(SyncPhase.COMPLETE, SyncPhase.COPYING, SyncPhase.SEARCHING, SyncPhase.SEEDS_ANSWERED);

    private SyncCodec() {}

    static void write(ByteWriter out, SyncMessage message) {
        if (message instanceof SyncDigest digest) {
            out.type(MessageType.SYNC_DIGEST);
            writeFingerprint(out, digest.holds());
            writeFingerprint(out, digest.horizon());
        } else if (message instanceof SyncEqual equal) {
            out.type(MessageType.SYNC_EQUAL);
            writeConsistent(out, equal.consistent());
            writePhase(out, equal.phase());
            writeQuorum(out, equal.quorum());
            writeConfirmed(out, equal.phase(), equal.confirmed());
        } else if (message instanceof RowsIncomplete question) {
            RowsCodec.write(out, question);
        } else if (message instanceof RowsConfirmed answer) {
            RowsCodec.write(out, answer);
        } else if (message instanceof SyncBuckets buckets) {
            out.type(MessageType.SYNC_BUCKETS);
            out.list(buckets.sums(), out::fixed64);
            writeFingerprint(out, buckets.horizon());
        } else if (message instanceof SyncRequest request) {
            out.type(MessageType.SYNC_REQUEST);
            writeRequest(out, request);
        } else if (message instanceof HorizonMismatch collected) {
            out.type(MessageType.HORIZON_MISMATCH);
            writeHorizon(out, collected.horizon());
            out.bool(collected.behind());
        } else if (message instanceof SyncHolds holds) {
            out.type(MessageType.SYNC_HOLDS);
            writeHolds(out, holds.holds());
            out.varint(holds.databaseBytes());
            Epoch epoch = holds.epoch();
            if (epoch != null) {
                out.field(Feature.FORGETTING, field -> {
                    field.varint(epoch.startedAt());
                    writeVersions(field, epoch.passed());
                });
            }
            writeConsistent(out, holds.consistent());
            writePhase(out, holds.phase());
            writeQuorum(out, holds.quorum());
            writeConfirmed(out, holds.phase(), holds.confirmed());
        } else if (message instanceof SyncFetch fetch) {
            out.type(MessageType.SYNC_FETCH);
            out.list(fetch.wanted(), wanted -> {
                out.actor(wanted.actor());
                Wire.writeRanges(out, wanted.versions().ranges());
            });
            writeFingerprint(out, fetch.horizon());
            out.field(Feature.FETCH_LEDGER, field -> field.list(fetch.buckets().sums(), field::fixed64));
        } else if (message instanceof VerifyMessage verify) {
            VerifyCodec.write(out, verify);
        } else {
            writeSnapshot(out, message);
        }
    }

    private static void writeSnapshot(ByteWriter out, SyncMessage message) {
        if (message instanceof SnapshotRequest request) {
            out.type(MessageType.SNAPSHOT_REQUEST);
            out.text(request.checksum());
            out.varint(request.offset());
        } else if (message instanceof SnapshotPending) {
            out.type(MessageType.SNAPSHOT_PENDING);
        } else if (message instanceof SnapshotHeader header) {
            out.type(MessageType.SNAPSHOT_HEADER);
            out.text(header.checksum());
            out.varint(header.bytes());
            out.varint(header.offset());
        } else if (message instanceof SnapshotChunk chunk) {
            out.type(MessageType.SNAPSHOT_CHUNK);
            out.varint(chunk.bytes());
            out.blob(chunk.deflated());
        }
    }

    static SyncMessage read(MessageType type, ByteReader in) {
        return switch (type) {
            case SYNC_DIGEST -> new SyncDigest(readFingerprint(in), readFingerprint(in));
            case SYNC_EQUAL -> readEqual(in);
            case ROWS_INCOMPLETE -> RowsCodec.readQuestion(in);
            case ROWS_CONFIRMED -> RowsCodec.readAnswer(in);
            case SYNC_BUCKETS -> new SyncBuckets(in.list(Long.BYTES, in::fixed64), readFingerprint(in));
            case SYNC_REQUEST -> readRequest(in);
            case HORIZON_MISMATCH -> new HorizonMismatch(readHorizon(in), in.bool());
            case SYNC_HOLDS -> readAnswer(in, readHolds(in), in.number(), readEpoch(in));
            case SYNC_FETCH -> readFetch(in);
            case SNAPSHOT_REQUEST -> new SnapshotRequest(in.text(), in.number());
            case SNAPSHOT_PENDING -> new SnapshotPending();
            case SNAPSHOT_HEADER -> new SnapshotHeader(in.text(), in.number(), in.number());
            case SNAPSHOT_CHUNK -> new SnapshotChunk((int) Math.min(Integer.MAX_VALUE, in.number()), in.blob());
            default -> VerifyCodec.read(type, in);
        };
    }

    private static SyncEqual readEqual(ByteReader in) {
        boolean consistent = readConsistent(in);
        SyncPhase phase = readPhase(in);
        QuorumView quorum = readQuorum(in);
        return new SyncEqual(consistent, phase, readConfirmed(in, phase), quorum);
    }

    private static SyncHolds readAnswer(
            ByteReader in, Map<ActorId, ActorVersions> holds, long databaseBytes, @Nullable Epoch epoch) {
        SyncEqual state = readEqual(in);
        return new SyncHolds(
                holds, databaseBytes, epoch, state.consistent(), state.phase(), state.confirmed(), state.quorum());
    }

    private static void writeConfirmed(ByteWriter out, SyncPhase phase, SyncPhase confirmed) {
        if (confirmed != phase) {
            out.field(Feature.CONFIRMED_PHASE, field -> field.varint(PHASES.indexOf(confirmed)));
        }
    }

    /** An unknown phase is no evidence of anything. */
    private static SyncPhase readConfirmed(ByteReader in, SyncPhase phase) {
        ByteReader field = in.field(Feature.CONFIRMED_PHASE);
        if (field == null) {
            return phase;
        }
        long code = field.number();
        return code < PHASES.size() ? PHASES.get((int) code) : SyncPhase.SEARCHING;
    }

    private static void writeConsistent(ByteWriter out, boolean consistent) {
        if (!consistent) {
            out.field(Feature.WHOLE_ROWS, field -> field.bool(false));
        }
    }

    private static boolean readConsistent(ByteReader in) {
        ByteReader field = in.field(Feature.WHOLE_ROWS);
        return field == null || field.bool();
    }

    private static void writePhase(ByteWriter out, SyncPhase phase) {
        if (phase != SyncPhase.COMPLETE) {
            out.field(Feature.SYNC_PHASE, field -> field.bool(phase == SyncPhase.COPYING));
        }
    }

    private static SyncPhase readPhase(ByteReader in) {
        ByteReader field = in.field(Feature.SYNC_PHASE);
        if (field == null) {
            return SyncPhase.COMPLETE;
        }
        return field.bool() ? SyncPhase.COPYING : SyncPhase.SEARCHING;
    }

    private static void writeQuorum(ByteWriter out, QuorumView quorum) {
        if (!quorum.equals(QuorumView.COMPLETE)) {
            out.field(Feature.QUORUM, field -> {
                field.bool(quorum.current());
                field.list(quorum.absent(), field::actor);
            });
        }
        if (quorum.votes() > 0 || !quorum.heard().isEmpty()) {
            out.field(Feature.NEIGHBOURS, field -> {
                field.varint(quorum.votes());
                field.map(quorum.heard(), (member, age) -> {
                    field.actor(member);
                    field.varint(age);
                });
            });
        }
    }

    private static QuorumView readQuorum(ByteReader in) {
        ByteReader field = in.field(Feature.QUORUM);
        if (field == null) {
            return QuorumView.COMPLETE;
        }
        boolean current = field.bool();
        List<ActorId> absent = field.list(ActorId.BYTES, field::actor);
        ByteReader ages = in.field(Feature.NEIGHBOURS);
        long votes = ages == null ? 0 : ages.number();
        Map<ActorId, Long> heard =
                new TreeMap<>(ages == null ? Map.of() : ages.map(ActorId.BYTES + 1, ages::actor, ages::number));
        return new QuorumView(current, absent, heard, votes);
    }

    private static void writeRequest(ByteWriter out, SyncRequest request) {
        out.u8(request.bits());
        out.list(new TreeSet<>(request.buckets()), out::u8);
        out.fixed64(request.rest());
        writeHolds(out, request.holds());
        writeFingerprint(out, request.horizon());
        Horizon collected = request.collected();
        out.bool(collected != null);
        if (collected != null) {
            writeHorizon(out, collected);
        }
    }

    private static SyncRequest readRequest(ByteReader in) {
        int bits = in.u8();
        Set<Integer> buckets = new HashSet<>();
        for (int i = in.count(1); i > 0; i--) {
            buckets.add(in.u8());
        }
        return new SyncRequest(
                bits, buckets, in.fixed64(), readHolds(in), readFingerprint(in), in.bool() ? readHorizon(in) : null);
    }

    private static SyncFetch readFetch(ByteReader in) {
        List<SyncFetch.Wanted> wanted =
                in.list(ActorId.BYTES + 1, () -> new SyncFetch.Wanted(in.actor(), RangeSet.of(Wire.readRanges(in))));
        Fingerprint horizon = readFingerprint(in);
        ByteReader sums = in.field(Feature.FETCH_LEDGER);
        if (sums == null) {
            throw new ProtocolException("a fetch without the sums of the sender's ledger");
        }
        return new SyncFetch(wanted, horizon, new SyncBuckets(sums.list(Long.BYTES, sums::fixed64), horizon));
    }

    static void writeFingerprint(ByteWriter out, Fingerprint fingerprint) {
        out.fixed64(fingerprint.high());
        out.fixed64(fingerprint.low());
    }

    static Fingerprint readFingerprint(ByteReader in) {
        return new Fingerprint(in.fixed64(), in.fixed64());
    }

    static void writeHolds(ByteWriter out, Map<ActorId, ActorVersions> holds) {
        out.map(holds, (actor, versions) -> {
            out.actor(actor);
            out.varint(versions.head());
            Wire.writeRanges(out, versions.gaps().ranges());
        });
    }

    static Map<ActorId, ActorVersions> readHolds(ByteReader in) {
        return in.map(
                ActorId.BYTES + 2, in::actor, () -> new ActorVersions(in.number(), RangeSet.of(Wire.readRanges(in))));
    }

    private static @Nullable Epoch readEpoch(ByteReader in) {
        ByteReader field = in.field(Feature.FORGETTING);
        if (field == null) {
            return null;
        }
        long startedAt = field.number();
        return new Epoch(readVersions(field), startedAt);
    }

    private static void writeVersions(ByteWriter out, Map<ActorId, Long> versions) {
        out.map(versions, (actor, version) -> {
            out.actor(actor);
            out.varint(version);
        });
    }

    private static Map<ActorId, Long> readVersions(ByteReader in) {
        return in.map(ActorId.BYTES + 1, in::actor, in::number);
    }

    private static void writeHorizon(ByteWriter out, Horizon horizon) {
        writeVersions(out, horizon.versions());
        out.map(horizon.floors(), (table, cl) -> {
            out.text(table);
            out.varint(cl);
        });
    }

    private static Horizon readHorizon(ByteReader in) {
        return new Horizon(readVersions(in), in.map(2, in::text, in::number));
    }
}
