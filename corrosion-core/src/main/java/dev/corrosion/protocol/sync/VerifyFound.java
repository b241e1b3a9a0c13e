package dev.corrosion.protocol.sync;

import dev.corrosion.crdt.RowKey;
import dev.corrosion.crdt.compare.RowDigest;
import dev.corrosion.ledger.Fingerprint;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Answer to {@link VerifyRanges}, with one result for each range, in order. */
public record VerifyFound(List<Answer> answers) implements VerifyMessage {

    /** Result for a range. */
    public sealed interface Answer permits Equal, Parts, Rows, OtherSchema, NoTable {}

    /** The sums are equal. */
    public record Equal() implements Answer {}

    /**
     * The sums differ. Contains the sums of the sender for parts of the range.
     *
     * @param parts parts in ascending order, each beginning after the previous one
     * @param rest whether the last part was not read and has no sum
     */
    public record Parts(List<Part> parts, boolean rest) implements Answer {
        public Parts {
            VerifyMessage.requireBounded(parts.size());
            parts = List.copyOf(parts);
        }
    }

    /** Part of a range, up to and including a key. */
    public record Part(RowKey upTo, long rows, Fingerprint sum) {}

    /** The sums differ. Contains the digests of all rows that the sender has in the range. */
    public record Rows(List<RowDigest> rows) implements Answer {
        public Rows {
            VerifyMessage.requireBounded(rows.size());
            rows = List.copyOf(rows);
        }
    }

    /**
     * The schemas differ, so that the rows cannot be compared.
     *
     * @param key hash of the sender's primary key
     * @param columns the sender's columns, each with a hash of its declaration
     */
    public record OtherSchema(long key, Map<String, Long> columns) implements Answer {
        public OtherSchema {
            columns = Collections.unmodifiableMap(new TreeMap<>(columns));
        }
    }

    /** The sender does not have the table. */
    public record NoTable() implements Answer {}

    public VerifyFound {
        VerifyMessage.requireBounded(answers.size());
        answers = List.copyOf(answers);
    }
}
