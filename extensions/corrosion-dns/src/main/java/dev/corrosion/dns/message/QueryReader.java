package dev.corrosion.dns.message;

import dev.corrosion.dns.message.Query.Edns;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Reads queries. Any bytes may arrive, so nothing here throws exceptions, and loops end with the message. */
public final class QueryReader {

    /** Maximum length of a name with the lengths of its labels. */
    private static final int MAX_NAME_BYTES = 255;

    /** The first two bits of a length. They are 00 for labels and 11 for pointers; the others are not in use. */
    private static final int POINTER = 0xC0;

    /** Type, class, time to live and length of a record. */
    private static final int RECORD_BYTES = 10;

    private static final int EDNS_VERSION = 0x00FF0000;
    private static final int EDNS_SECURE = 0x8000;

    private QueryReader() {}

    /**
     * Reads a query. Does not change the indexes of the buffer.
     *
     * @return the query, or null if it must not be answered: it is a response, or has no complete header
     */
    public static @Nullable Query read(ByteBuf message) {
        int start = message.readerIndex();
        int end = message.writerIndex();
        if (end - start < Query.HEADER_BYTES) {
            return null;
        }
        int id = message.getUnsignedShort(start);
        int flags = message.getUnsignedShort(start + 2);
        if ((flags & Query.RESPONSE) != 0) {
            return null;
        }
        if ((flags & Query.OPCODE) != 0) {
            return problem(id, flags, ResponseCode.NOT_IMPLEMENTED);
        }
        if (message.getUnsignedShort(start + 4) != 1) {
            return problem(id, flags, ResponseCode.FORMAT_ERROR);
        }
        List<String> labels = new ArrayList<>(6);
        int nameEnd = readName(message, start + Query.HEADER_BYTES, end, labels);
        if (nameEnd < 0 || end - nameEnd < 4) {
            return problem(id, flags, ResponseCode.FORMAT_ERROR);
        }
        byte[] question = ByteBufUtil.getBytes(
                message, start + Query.HEADER_BYTES, nameEnd + 4 - start - Query.HEADER_BYTES, true);
        int type = message.getUnsignedShort(nameEnd);
        int dnsClass = message.getUnsignedShort(nameEnd + 2);
        int others = message.getUnsignedShort(start + 6) + message.getUnsignedShort(start + 8);
        int additional = message.getUnsignedShort(start + 10);
        if (others + additional == 0) {
            return new Query(id, flags, ResponseCode.NO_ERROR, question, labels, type, dnsClass, Edns.NONE);
        }
        Query withoutOptions =
                new Query(id, flags, ResponseCode.FORMAT_ERROR, question, labels, type, dnsClass, Edns.NONE);
        return readOptions(message, nameEnd + 4, end, others, additional, withoutOptions);
    }

    private static Query problem(int id, int flags, int problem) {
        return new Query(id, flags, problem, new byte[0], List.of(), 0, 0, Edns.NONE);
    }

    /** Reads the name of the question, which nothing precedes that it could point to. Returns its end, or -1. */
    private static int readName(ByteBuf message, int start, int end, List<String> labels) {
        int at = start;
        while (at < end) {
            int length = message.getUnsignedByte(at);
            if (length == 0) {
                return at + 1;
            }
            if ((length & POINTER) != 0 || at + 1 + length >= end || at + 1 + length - start >= MAX_NAME_BYTES) {
                return -1;
            }
            labels.add(label(message, at + 1, length));
            at += 1 + length;
        }
        return -1;
    }

    private static String label(ByteBuf message, int start, int length) {
        byte[] bytes = new byte[length];
        message.getBytes(start, bytes);
        for (int i = 0; i < length; i++) {
            byte character = bytes[i];
            if (character < 0) {
                return new String(bytes, StandardCharsets.UTF_8).toLowerCase(Locale.ROOT);
            }
            if (character >= 'A' && character <= 'Z') {
                bytes[i] = (byte) (character + 'a' - 'A');
            }
        }
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    /** Returns the query with the content of the OPT record, or as it is if a record is malformed. */
    private static Query readOptions(ByteBuf message, int start, int end, int others, int additional, Query query) {
        int at = start;
        Edns edns = Edns.NONE;
        boolean versionKnown = true;
        for (int i = 0; i < others + additional; i++) {
            int nameEnd = skipName(message, at, end);
            if (nameEnd < 0 || end - nameEnd < RECORD_BYTES) {
                return query;
            }
            int next = nameEnd + RECORD_BYTES + message.getUnsignedShort(nameEnd + RECORD_BYTES - 2);
            if (next > end) {
                return query;
            }
            if (message.getUnsignedShort(nameEnd) == RecordType.OPT) {
                if (i < others || edns.present() || nameEnd != at + 1) {
                    return query; // there may be one, of the root, in the last section
                }
                int flags = message.getInt(nameEnd + 4);
                versionKnown = (flags & EDNS_VERSION) == 0;
                edns = new Edns(
                        true,
                        Math.max(Edns.MIN_PAYLOAD_BYTES, message.getUnsignedShort(nameEnd + 2)),
                        (flags & EDNS_SECURE) != 0);
            }
            at = next;
        }
        return new Query(
                query.id(),
                query.flags(),
                versionKnown ? ResponseCode.NO_ERROR : ResponseCode.BAD_VERSION,
                query.question(),
                query.labels(),
                query.type(),
                query.dnsClass(),
                edns);
    }

    /** Returns the end of a name, which may end with a pointer, or -1. */
    private static int skipName(ByteBuf message, int start, int end) {
        int at = start;
        while (at < end) {
            int length = message.getUnsignedByte(at);
            if (length == 0) {
                return at + 1;
            }
            if ((length & POINTER) == POINTER) {
                return at + 2 <= end ? at + 2 : -1;
            }
            if ((length & POINTER) != 0) {
                return -1;
            }
            at += 1 + length;
        }
        return -1;
    }
}
