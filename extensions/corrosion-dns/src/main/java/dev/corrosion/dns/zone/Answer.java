package dev.corrosion.dns.zone;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A record that answers a question, and records that spare the client another question.
 *
 * @param record the record without its owner, which is the name in the question
 * @param targetAddresses address records, without their owner, of the name that an SRV record ends with
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Answer(byte[] record, List<byte[]> targetAddresses) {

    /** Offset of the target in an SRV record without its owner: after type, class, time to live, length and three numbers. */
    public static final int TARGET_OFFSET = 16;

    static Answer of(byte[] record) {
        return new Answer(record, List.of());
    }

    /** Returns the answers without repeated records, which a response must not have. */
    static List<Answer> distinct(Stream<Answer> answers) {
        Set<ByteBuffer> seen = new HashSet<>();
        return answers.filter(answer -> seen.add(ByteBuffer.wrap(answer.record())))
                .toList();
    }
}
