package dev.corrosion.protocol;

import dev.corrosion.feature.Feature;
import org.jspecify.annotations.Nullable;

/** Types of messages with their numbers on the wire. {@link Feature} describes how to add one. */
enum MessageType {
    SWIM(1),
    PUSH_PULL(2),
    CHANGES(3),
    EMPTY_VERSIONS(4),
    VERSION_HEAD(5),
    SYNC_REQUEST(6),
    HORIZON_MISMATCH(7),
    ANNOUNCEMENT(8),
    WANT(9),
    COMPRESSED_CHANGES(10),
    FETCH_NOTICE(11),
    AWAIT_VERSION(20),
    VERSION_HELD(21),
    ROWS_INCOMPLETE(22),
    ROWS_CONFIRMED(23),
    HAND_OVER_REQUEST(24),
    HAND_OVER_REPLY(25),
    SYNC_DIGEST(30),
    SYNC_EQUAL(31),
    SYNC_BUCKETS(32),
    SYNC_HOLDS(33),
    SYNC_FETCH(34),
    SNAPSHOT_REQUEST(35),
    SNAPSHOT_PENDING(36),
    SNAPSHOT_HEADER(37),
    SNAPSHOT_CHUNK(38),
    VERIFY_RANGES(40),
    VERIFY_FOUND(41),
    VERIFY_ROWS(42),
    VERIFY_STATES(43),
    VERIFY_REPAIR(44),
    KNOWN_TABLES(50),
    CLOCK_READING(51),
    LOOKUP_REQUEST(70),
    LOOKUP_ROWS(71),
    LOOKUP_END(72);

    /** Highest number; the next bit marks a message with added fields. */
    static final int MAX_NUMBER = 0x7f;

    private static final @Nullable MessageType[] BY_NUMBER = new @Nullable MessageType[MAX_NUMBER + 1];

    static {
        for (MessageType type : values()) {
            BY_NUMBER[type.number] = type;
        }
    }

    final int number;

    /** Feature that a peer must understand to receive such a message; null if every peer understands it. */
    @SuppressWarnings("ImmutableEnumChecker") // a record of one number
    final @Nullable Feature feature;

    MessageType(int number) {
        this(number, null);
    }

    MessageType(int number, @Nullable Feature feature) {
        this.number = number;
        this.feature = feature;
    }

    /** Returns the type with this number, or null if this release does not know it. */
    static @Nullable MessageType of(int number) {
        return BY_NUMBER[number & MAX_NUMBER];
    }
}
