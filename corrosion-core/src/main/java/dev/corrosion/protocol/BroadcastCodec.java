package dev.corrosion.protocol;

import dev.corrosion.ActorId;
import dev.corrosion.protocol.broadcast.Announcement;
import dev.corrosion.protocol.broadcast.VersionId;
import dev.corrosion.protocol.broadcast.Want;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Encodes {@link Announcement} and {@link Want}. An actor is written once, consecutive versions as a run. */
final class BroadcastCodec {

    private static final int MIN_ACTOR_BYTES = ActorId.BYTES + 3;
    private static final int MIN_RUN_BYTES = 2;

    private BroadcastCodec() {}

    static void write(ByteWriter out, List<VersionId> versions) {
        Map<ActorId, List<Long>> byActor = new LinkedHashMap<>();
        for (VersionId id : versions) {
            byActor.computeIfAbsent(id.actor(), actor -> new ArrayList<>()).add(id.version());
        }
        out.map(byActor, (actor, numbers) -> {
            out.actor(actor);
            List<long[]> runs = runs(numbers);
            out.list(runs, run -> {
                out.varint(run[0]);
                out.varint(run[1]);
            });
        });
    }

    static List<VersionId> read(ByteReader in) {
        List<VersionId> versions = new ArrayList<>();
        Set<ActorId> seen = new HashSet<>();
        int count = in.count(MIN_ACTOR_BYTES);
        if (count > Announcement.MAX_VERSIONS) {
            throw new ProtocolException(
                    count + " actors, but at most " + Announcement.MAX_VERSIONS + " versions are allowed");
        }
        for (int actors = count; actors > 0; actors--) {
            ActorId actor = in.actor();
            if (!seen.add(actor)) {
                throw new ProtocolException("an actor occurs twice");
            }
            for (int runs = in.count(MIN_RUN_BYTES); runs > 0; runs--) {
                long first = in.number();
                long length = in.number();
                if (first < 1 || length < 1 || length > Announcement.MAX_VERSIONS - versions.size()) {
                    throw new ProtocolException(
                            "more than " + Announcement.MAX_VERSIONS + " versions, or a version below 1");
                }
                if (first + length - 1 > ByteReader.MAX_NUMBER) {
                    throw new ProtocolException("a run of versions is out of bounds");
                }
                for (long version = first; version < first + length; version++) {
                    versions.add(new VersionId(actor, version));
                }
            }
        }
        return versions;
    }

    /** Returns the first version and the length of each run, in the given order. */
    private static List<long[]> runs(List<Long> versions) {
        List<long[]> runs = new ArrayList<>();
        long[] run = {0, 0};
        for (long version : versions) {
            if (run[1] > 0 && version == run[0] + run[1]) {
                run[1]++;
            } else {
                run = new long[] {version, 1};
                runs.add(run);
            }
        }
        return runs;
    }
}
