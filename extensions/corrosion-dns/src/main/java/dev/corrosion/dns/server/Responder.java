package dev.corrosion.dns.server;

import dev.corrosion.dns.message.Query;
import dev.corrosion.dns.message.RecordType;
import dev.corrosion.dns.message.ResponseCode;
import dev.corrosion.dns.message.ResponseWriter;
import dev.corrosion.dns.zone.Answer;
import dev.corrosion.dns.zone.RecordSet;
import dev.corrosion.dns.zone.Zone;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Answers queries from the latest zone, without waiting. Not thread-safe. */
final class Responder {

    /** Type and class at the end of a question. */
    private static final int QUESTION_END_BYTES = 4;

    /** Length of a pointer in place of the name of a record. */
    private static final int OWNER_BYTES = 2;

    private final Supplier<Zone> zones;
    private final BooleanSupplier available;
    private final BooleanSupplier conclusive;
    private final RandomGenerator random;
    private final ResponseCounts counts;

    /** Order of the answers of the current response, and offsets of their records; reused. */
    private int[] order = new int[64];

    private int[] offsets = new int[64];

    Responder(
            Supplier<Zone> zones,
            BooleanSupplier available,
            BooleanSupplier conclusive,
            RandomGenerator random,
            ResponseCounts counts) {
        this.available = available;
        this.conclusive = conclusive;
        this.zones = zones;
        this.random = random;
        this.counts = counts;
    }

    /**
     * How a client receives its response.
     *
     * @param bytes maximum size of the response
     * @param answers maximum number of answers; the client is not told that there are more
     * @param marksTruncation whether the client can ask again by TCP if the response is too large
     * @param forwards whether other names are looked up for the client
     */
    record Limits(int bytes, int answers, boolean marksTruncation, boolean forwards) {}

    /**
     * Writes the response to a query.
     *
     * @return false if the query has to be forwarded; nothing was written then
     */
    boolean respond(Query query, Limits limits, ByteBuf out) {
        if (query.problem() != ResponseCode.NO_ERROR) {
            finish(new ResponseWriter(out, query, limits.bytes()), limits, query.problem());
            return true;
        }
        boolean known = available.getAsBoolean(); // before the zone, which may be loaded in between
        Zone zone = zones.get();
        boolean inZone = query.dnsClass() == RecordType.INTERNET || query.dnsClass() == RecordType.ANY;
        if (!known && inZone && (zone.contains(query.labels()) || query.type() == RecordType.PTR)) {
            finish(new ResponseWriter(out, query, limits.bytes()), limits, ResponseCode.SERVER_FAILURE);
            return true;
        }
        if (inZone && zone.contains(query.labels())) {
            respond(query, limits, zone, new ResponseWriter(out, query, limits.bytes()));
            return true;
        }
        List<Answer> names = inZone && query.type() == RecordType.PTR
                ? zone.reverse(query.labels()).ofType(RecordType.PTR)
                : List.of();
        if (names.isEmpty() && limits.forwards()) {
            return false;
        }
        ResponseWriter writer = new ResponseWriter(out, query, limits.bytes());
        if (!names.isEmpty()) {
            writer.authoritative();
            answer(names, limits, writer);
        }
        finish(writer, limits, names.isEmpty() ? ResponseCode.REFUSED : ResponseCode.NO_ERROR);
        return true;
    }

    private void respond(Query query, Limits limits, Zone zone, ResponseWriter writer) {
        if (query.type() >= RecordType.FIRST_META && query.type() < RecordType.ANY) {
            finish(writer, limits, ResponseCode.REFUSED);
            return;
        }
        @Nullable RecordSet records = zone.find(query.labels());
        if (records == null && !conclusive.getAsBoolean()) {
            finish(writer, limits, ResponseCode.SERVER_FAILURE);
            return;
        }
        writer.authoritative();
        List<Answer> answers = records == null ? List.of() : records.ofType(query.type());
        if (answers.isEmpty()) {
            writer.authority(query.question().length - QUESTION_END_BYTES - zone.domainBytes(), zone.authority());
        } else {
            answer(answers, limits, writer);
        }
        finish(writer, limits, records == null ? ResponseCode.NAME_ERROR : ResponseCode.NO_ERROR);
    }

    private void finish(ResponseWriter writer, Limits limits, int code) {
        if (limits.forwards()) {
            writer.recursionAvailable();
        }
        writer.finish(code);
        counts.add(code);
    }

    /** Adds answers in random order, as many as are wanted and fit, and then the addresses of their targets. */
    private void answer(List<Answer> answers, Limits limits, ResponseWriter writer) {
        int wanted = Math.min(answers.size(), limits.answers());
        shuffle(answers.size(), wanted);
        for (int i = 0; i < wanted; i++) {
            offsets[i] = writer.length();
            if (!writer.answer(answers.get(order[i]).record())) {
                if (limits.marksTruncation()) {
                    writer.truncated();
                }
                return;
            }
        }
        for (int i = 0; i < wanted; i++) {
            for (byte[] address : answers.get(order[i]).targetAddresses()) {
                if (!writer.additional(offsets[i] + OWNER_BYTES + Answer.TARGET_OFFSET, address)) {
                    return; // clients ask for those that are missing
                }
            }
        }
    }

    /** Begins {@link #order} with a random choice of the numbers below a limit. */
    private void shuffle(int size, int wanted) {
        if (order.length < size) {
            order = new int[size * 2];
            offsets = new int[size * 2];
        }
        for (int i = 0; i < size; i++) {
            order[i] = i;
        }
        for (int i = 0; i < wanted && i < size - 1; i++) {
            int other = i + random.nextInt(size - i);
            int chosen = order[other];
            order[other] = order[i];
            order[i] = chosen;
        }
    }
}
