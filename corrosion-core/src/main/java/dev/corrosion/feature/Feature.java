package dev.corrosion.feature;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * An extension of the protocol: messages or fields that an older release does not know. During a rolling update, nodes of
 * different releases communicate. Each announces its features when a link is opened ({@link Software}), and receives
 * only messages and fields that it understands.
 *
 * <p>Every peer has the features of {@link Software#OLDEST}, so no code checks for these. They have a constant only if their
 * number marks a field on the wire.
 *
 * <h2>How to add a feature</h2>
 *
 * <ol>
 *   <li>Add a constant to this class, with the next free number, and let {@link #SUPPORTED} end with it:
 *       <pre>{@code
 * public static final Feature ROW_COUNTS = new Feature(30);
 * }</pre>
 *   <li>For a new message, add its type with this feature to {@code protocol.MessageType}, and its encoding to the
 *       codec:
 *       <pre>{@code
 * ROW_COUNTS(52, Feature.ROW_COUNTS),
 * }</pre>
 *   <li>For a new field of an existing message, write and read it after the other fields. A field may contain several
 *       values:
 *       <pre>{@code
 * out.field(Feature.ROW_COUNTS, field -> field.varint(holds.rows()));
 *
 * ByteReader field = in.field(Feature.ROW_COUNTS);
 * long rows = field == null ? SyncHolds.UNKNOWN : field.number(); // null: sent by a node without the feature
 * }</pre>
 *   <li>Send it like other messages, with {@code transport.sendFrame(to, Wire.payload(message))}, and responses with
 *       {@code Wire.encode(response, peer.software())}. If the peer does not support the feature, the field is omitted,
 *       a frame or datagram is not sent, and an exchange fails.
 * </ol>
 *
 * <p>Code that behaves differently depending on the peer checks {@code peer.understands(Feature.ROW_COUNTS)} first. Delete such a
 * check when {@link Software#OLDEST} gets the feature. Keep announcing the number, since the previous release looks for it.
 *
 * <p>The previous release must be able to open the files after a rollback, whichever features the peers had.
 *
 * @param number number on the wire, from 1 to 65535. A number is never reused
 */
public record Feature(int number) {

    /** Adds the software version of each member to membership views. */
    public static final Feature MEMBER_SOFTWARE = new Feature(1);

    /** Adds the epoch of tombstone collection to ledgers for new nodes, and forgets actors that are gone. */
    public static final Feature FORGETTING = new Feature(2);

    /** Adds what a node needs to tell whole rows from those of which values are missing. */
    public static final Feature WHOLE_ROWS = new Feature(4);

    /** Adds whether a node is new, so that others do not take its empty database for the data of the cluster. */
    public static final Feature SYNC_PHASE = new Feature(5);

    /** Adds whether a node has a majority, and which absent members count for it. */
    public static final Feature QUORUM = new Feature(7);

    /** Adds what members without a link must learn of each other: their software, and when they were last heard. */
    public static final Feature NEIGHBOURS = new Feature(8);

    /** Adds the sender's ledger to the answer to a fetch, as it was when the versions were read. */
    public static final Feature FETCH_LEDGER = new Feature(12);

    /** Adds to the records of members whether they can write. */
    public static final Feature UNWRITABLE_MEMBERS = new Feature(14);

    /** Adds to the answer to a lookup which versions have not changed the tables with priority. */
    public static final Feature UNRELATED_VERSIONS = new Feature(16);

    /** Adds to the hand-over whether a node may still have versions for its peer, and that a stopping node fetches them. */
    public static final Feature STAYING = new Feature(17);

    /** Adds whether a node has evidence that its copy is that of the cluster, or has merely stopped waiting for it. */
    public static final Feature CONFIRMED_PHASE = new Feature(18);

    /** Adds to the exchange of table declarations what is needed to refuse a schema that contradicts the cluster. */
    public static final Feature ADMISSION = new Feature(19);

    /** Adds to an inquiry which of its tables have no rows, and which releases have stopped last. */
    public static final Feature EMPTY_TABLES = new Feature(22);

    /** Adds to changes the last tick of their sender's generated keys. */
    public static final Feature KEY_CLOCK = new Feature(23);

    /** Adds no message. The node adds up increments, and lets the later of two inserts win. */
    public static final Feature INCREMENTS = new Feature(24);

    /** Features that this release supports. */
    public static final Set<Feature> SUPPORTED = upTo(24);

    /** Highest feature number. */
    public static final int MAX_NUMBER = 0xFFFF;

    public Feature {
        if (number < 1 || number > MAX_NUMBER) {
            throw new IllegalArgumentException("feature number " + number + " is not between 1 and " + MAX_NUMBER);
        }
    }

    static Set<Feature> upTo(int last) {
        return IntStream.rangeClosed(1, last).mapToObj(Feature::new).collect(Collectors.toUnmodifiableSet());
    }
}
