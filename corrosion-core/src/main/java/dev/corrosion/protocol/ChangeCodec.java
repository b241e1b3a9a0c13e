package dev.corrosion.protocol;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import dev.corrosion.feature.Feature;
import dev.corrosion.protocol.broadcast.VersionPart;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Encodes changes. Names and timestamps are written once, in a dictionary at the start. Changes do not repeat the actor
 * and version of their part.
 *
 * <p>For compression, keys and values go to sections of their own, and sequence numbers are relative. The rest then repeats from row to row.
 */
final class ChangeCodec {

    private static final int NULL = 0;
    private static final int INTEGER = 1;
    private static final int REAL = 2;
    private static final int TEXT = 3;
    private static final int BLOB = 4;

    private static final int FILLS_CELLS = 1;
    private static final int INTACT = 2;

    private static final int MIN_PART_BYTES = ActorId.BYTES + 5;
    private static final int MIN_CHANGE_BYTES = 8;

    /** Minimum bytes of a word and of its share of a change: one word may be empty, and each change refers to three. */
    private static final int MIN_WORD_BYTES = 2 + MIN_CHANGE_BYTES / 3;

    /** The key and the value take one byte each. */
    private static final int MIN_CHANGE_BYTES_IN_SECTIONS = MIN_CHANGE_BYTES - 2;

    /** Where the pieces of a change are. Unless they are separate, all three are the message itself. */
    private record Sections<T>(T rest, T keys, T values, boolean separate) {}

    private ChangeCodec() {}

    static void write(ByteWriter out, List<VersionPart> parts) {
        write(new Sections<>(out, out, out, false), parts);
        if (parts.stream().anyMatch(part -> flags(part) != 0)) {
            out.field(Feature.WHOLE_ROWS, field -> parts.forEach(part -> field.u8(flags(part))));
        }
    }

    static void writeKeyTick(ByteWriter out, long tick) {
        if (tick > 0) {
            out.field(Feature.KEY_CLOCK, field -> field.varint(tick));
        }
    }

    static long readKeyTick(ByteReader in) {
        ByteReader field = in.field(Feature.KEY_CLOCK);
        return field == null ? 0 : field.number();
    }

    /** Returns the keys and the values, each length-prefixed, and then the flags of the parts with the rest. */
    static byte[][] writeSections(List<VersionPart> parts) {
        Sections<ByteWriter> out =
                new Sections<>(new ByteWriter(1024), new ByteWriter(1024), new ByteWriter(1024), true);
        out.rest().list(parts, part -> out.rest().u8(flags(part)));
        write(out, parts);
        return new byte[][] {
            withLength(out.keys()), withLength(out.values()), out.rest().toBytes()
        };
    }

    private static byte[] withLength(ByteWriter section) {
        ByteWriter out = new ByteWriter(section.size() + 8);
        out.blob(section.toBytes());
        return out.toBytes();
    }

    private static void write(Sections<ByteWriter> sections, List<VersionPart> parts) {
        ByteWriter out = sections.rest();
        Map<String, Integer> words = new LinkedHashMap<>();
        for (VersionPart part : parts) {
            for (Change change : part.changes()) {
                words.putIfAbsent(change.table(), words.size());
                words.putIfAbsent(change.cid(), words.size());
                words.putIfAbsent(change.ts(), words.size());
            }
        }
        out.list(words.keySet(), out::text);
        out.list(parts, part -> {
            out.actor(part.actor());
            out.varint(part.version());
            out.varint(part.fromSeq());
            out.varint(part.toSeq());
            out.bool(part.last());
            out.varint(part.changes().size());
            long base = 0;
            for (Change change : part.changes()) {
                write(sections, change, words, base);
                base = sections.separate() ? change.seq() : 0;
            }
        });
    }

    private static int flags(VersionPart part) {
        return (part.fillsCells() ? FILLS_CELLS : 0) | (part.intact() ? INTACT : 0);
    }

    static List<VersionPart> read(ByteReader in) {
        return read(new Sections<>(in, in, in, false), in.field(Feature.WHOLE_ROWS));
    }

    static List<VersionPart> readSections(ByteReader in) {
        ByteReader keys = new ByteReader(in.blob());
        ByteReader values = new ByteReader(in.blob());
        ByteReader flags = new ByteReader(in.blob());
        List<VersionPart> parts = read(new Sections<>(in, keys, values, true), flags);
        List.of(in, keys, values, flags).forEach(ByteReader::end);
        return parts;
    }

    private static List<VersionPart> read(Sections<ByteReader> sections, @Nullable ByteReader flags) {
        ByteReader in = sections.rest();
        List<String> words = in.list(MIN_WORD_BYTES, in::text);
        return in.list(MIN_PART_BYTES, () -> readPart(sections, words, flags == null ? 0 : flags.u8()));
    }

    private static VersionPart readPart(Sections<ByteReader> sections, List<String> words, int flags) {
        ByteReader in = sections.rest();
        ActorId actor = in.actor();
        long version = in.number();
        long fromSeq = in.number();
        long toSeq = in.number();
        boolean last = in.bool();
        int count = in.count(sections.separate() ? MIN_CHANGE_BYTES_IN_SECTIONS : MIN_CHANGE_BYTES);
        List<Change> changes = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            long base = sections.separate() && i > 0 ? changes.get(i - 1).seq() : 0;
            changes.add(readChange(sections, words, actor, version, base));
        }
        return new VersionPart(
                actor, version, fromSeq, toSeq, last, changes, (flags & FILLS_CELLS) != 0, (flags & INTACT) != 0);
    }

    private static void write(Sections<ByteWriter> sections, Change change, Map<String, Integer> words, long baseSeq) {
        ByteWriter out = sections.rest();
        out.varint(index(words, change.table()));
        sections.keys().blob(change.pk());
        out.varint(index(words, change.cid()));
        writeValue(sections.values(), change.val());
        out.varint(change.colVersion());
        out.varint(change.cl());
        out.varint(change.seq() - baseSeq);
        out.varint(index(words, change.ts()));
    }

    private static Change readChange(
            Sections<ByteReader> sections, List<String> words, ActorId actor, long version, long baseSeq) {
        ByteReader in = sections.rest();
        String table = word(in, words);
        byte[] pk = sections.keys().blob();
        String cid = word(in, words);
        Object value = readValue(sections.values());
        long colVersion = in.number();
        long cl = in.number();
        long seq = in.numberAfter(baseSeq);
        return new Change(table, pk, cid, value, colVersion, version, actor, cl, seq, word(in, words));
    }

    static void writeValue(ByteWriter out, @Nullable Object value) {
        if (value == null) {
            out.u8(NULL);
        } else if (value instanceof Long number) {
            out.u8(INTEGER);
            out.signed(number);
        } else if (value instanceof Double number) {
            out.u8(REAL);
            out.fixed64(Double.doubleToRawLongBits(number));
        } else if (value instanceof String text) {
            out.u8(TEXT);
            out.text(text);
        } else if (value instanceof byte[] bytes) {
            out.u8(BLOB);
            out.blob(bytes);
        } else {
            throw new IllegalArgumentException("not a SQLite value: " + value.getClass());
        }
    }

    static @Nullable Object readValue(ByteReader in) {
        int type = in.u8();
        return switch (type) {
            case NULL -> null;
            case INTEGER -> in.signed();
            case REAL -> Double.longBitsToDouble(in.fixed64());
            case TEXT -> in.text();
            case BLOB -> in.blob();
            default -> throw new ProtocolException("unknown value type " + type);
        };
    }

    private static int index(Map<String, Integer> words, String word) {
        Integer index = words.get(word);
        if (index == null) {
            throw new IllegalStateException("not in the dictionary: " + word);
        }
        return index;
    }

    private static String word(ByteReader in, List<String> words) {
        long index = in.varint();
        if (index < 0 || index >= words.size()) {
            throw new ProtocolException("word " + index + " of a dictionary with " + words.size() + " words");
        }
        return words.get((int) index);
    }
}
