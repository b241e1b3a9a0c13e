package dev.corrosion.postgres.type;

import java.nio.ByteBuffer;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Types that clients know. Values are those of SQLite: Long, Double, String, byte[] and null.
 *
 * <p>For many rows use {@link #write}, which creates no object except for values that need a conversion.
 */
public enum PgType {
    BOOL(16, "boolean", "bool", 1, new BoolCodec()),
    INT2(21, "smallint", "int2", 2, new IntCodec("smallint", 2, Short.MIN_VALUE, Short.MAX_VALUE)),
    INT4(23, "integer", "int4", 4, new IntCodec("integer", 4, Integer.MIN_VALUE, Integer.MAX_VALUE)),
    INT8(20, "bigint", "int8", 8, new IntCodec("bigint", 8, Long.MIN_VALUE, Long.MAX_VALUE)),
    FLOAT4(700, "real", "float4", 4, new FloatCodec("real", true)),
    FLOAT8(701, "double precision", "float8", 8, new FloatCodec("double precision", false)),
    NUMERIC(1700, "numeric", "numeric", -1, new NumericCodec()),
    TEXT(25, "text", "text", -1, new TextCodec("text")),
    VARCHAR(1043, "character varying", "varchar", -1, new TextCodec("character varying")),
    BPCHAR(1042, "character", "bpchar", -1, new TextCodec("character")),
    NAME(19, "name", "name", 64, new TextCodec("name")),
    CHAR(18, "\"char\"", "char", 1, new TextCodec("\"char\"")),
    BYTEA(17, "bytea", "bytea", -1, new ByteaCodec()),
    DATE(1082, "date", "date", 4, new DateCodec()),
    TIME(1083, "time without time zone", "time", 8, new TimeCodec()),
    TIMESTAMP(1114, "timestamp without time zone", "timestamp", 8, new TimestampCodec(false)),
    TIMESTAMPTZ(1184, "timestamp with time zone", "timestamptz", 8, new TimestampCodec(true)),
    INTERVAL(1186, "interval", "interval", 16, new IntervalCodec()),
    UUID(2950, "uuid", "uuid", 16, new UuidCodec()),
    JSON(114, "json", "json", -1, new JsonCodec("json", false)),
    JSONB(3802, "jsonb", "jsonb", -1, new JsonCodec("jsonb", true)),
    OID(26, "oid", "oid", 4, new IntCodec("oid", 4, 0, 0xFFFF_FFFFL)),
    XID(28, "xid", "xid", 4, new IntCodec("xid", 4, 0, 0xFFFF_FFFFL)),
    /** Names of objects of the catalogue, which its functions return as text. */
    REGCLASS(2205, "regclass", "regclass", 4, new TextCodec("regclass")),
    REGTYPE(2206, "regtype", "regtype", 4, new TextCodec("regtype")),
    REGPROC(24, "regproc", "regproc", 4, new TextCodec("regproc")),
    REGNAMESPACE(4089, "regnamespace", "regnamespace", 4, new TextCodec("regnamespace")),
    ACLITEM(1033, "aclitem", "aclitem", 16, new TextCodec("aclitem")),
    PG_NODE_TREE(194, "pg_node_tree", "pg_node_tree", -1, new TextCodec("pg_node_tree")),
    INT2VECTOR(22, "int2vector", "int2vector", -1, new VectorCodec(INT2)),
    OIDVECTOR(30, "oidvector", "oidvector", -1, new VectorCodec(OID)),
    UNKNOWN(705, "unknown", "unknown", -2, new TextCodec("unknown")),
    VOID(2278, "void", "void", 4, new TextCodec("void")),
    RECORD(2249, "record", "record", -1, new TextCodec("record")),

    BOOL_ARRAY(1000, BOOL),
    INT2_ARRAY(1005, INT2),
    INT4_ARRAY(1007, INT4),
    INT8_ARRAY(1016, INT8),
    FLOAT4_ARRAY(1021, FLOAT4),
    FLOAT8_ARRAY(1022, FLOAT8),
    NUMERIC_ARRAY(1231, NUMERIC),
    TEXT_ARRAY(1009, TEXT),
    VARCHAR_ARRAY(1015, VARCHAR),
    BPCHAR_ARRAY(1014, BPCHAR),
    NAME_ARRAY(1003, NAME),
    CHAR_ARRAY(1002, CHAR),
    BYTEA_ARRAY(1001, BYTEA),
    DATE_ARRAY(1182, DATE),
    TIME_ARRAY(1183, TIME),
    TIMESTAMP_ARRAY(1115, TIMESTAMP),
    TIMESTAMPTZ_ARRAY(1185, TIMESTAMPTZ),
    INTERVAL_ARRAY(1187, INTERVAL),
    UUID_ARRAY(2951, UUID),
    JSON_ARRAY(199, JSON),
    JSONB_ARRAY(3807, JSONB),
    OID_ARRAY(1028, OID),
    REGTYPE_ARRAY(2211, REGTYPE),
    ACLITEM_ARRAY(1034, ACLITEM);

    private static final Map<Integer, PgType> BY_OID = new HashMap<>();
    private static final Map<String, PgType> BY_NAME = new HashMap<>();
    private static final Map<PgType, PgType> ARRAYS = new HashMap<>();

    static {
        for (PgType type : values()) {
            BY_OID.put(type.oid, type);
            BY_NAME.put(type.shortName, type);
            if (type.element == null) {
                BY_NAME.put(type.typeName, type);
            } else {
                ARRAYS.put(type.element, type);
            }
        }
        BY_NAME.put("int", INT4);
        BY_NAME.put("decimal", NUMERIC);
        BY_NAME.put("float", FLOAT8);
        BY_NAME.put("char", BPCHAR);
    }

    private final int oid;
    private final String typeName;
    private final String shortName;
    private final int size;
    private final @Nullable PgType element;

    @SuppressWarnings("ImmutableEnumChecker") // codecs have no state that changes
    private final Codec codec;

    PgType(int oid, String typeName, String shortName, int size, Codec codec) {
        this.oid = oid;
        this.typeName = typeName;
        this.shortName = shortName;
        this.size = size;
        this.element = null;
        this.codec = codec;
    }

    PgType(int oid, PgType element) {
        this.oid = oid;
        this.typeName = element.typeName + "[]";
        this.shortName = "_" + element.shortName;
        this.size = -1;
        this.element = element;
        this.codec = new ArrayCodec(element);
    }

    public int oid() {
        return oid;
    }

    /** Returns the name in messages and of {@code format_type}, such as {@code double precision}. */
    public String typeName() {
        return typeName;
    }

    /** Returns the name in {@code pg_type}, such as {@code float8}. */
    public String shortName() {
        return shortName;
    }

    /** Returns the size as in {@code pg_type.typlen} and in descriptions of rows; negative if it varies. */
    public int size() {
        return size;
    }

    /** Returns the type of the elements; null if this is no array. */
    public @Nullable PgType element() {
        return element;
    }

    /** Returns the type of arrays of this type; null if there is none. */
    public @Nullable PgType array() {
        return ARRAYS.get(this);
    }

    /** Returns the type with an OID; {@link #TEXT} if there is none. */
    public static PgType of(int oid) {
        return BY_OID.getOrDefault(oid, TEXT);
    }

    /**
     * Returns the type with a name that PostgreSQL accepts, in lower case, such as {@code int4}, {@code integer} or {@code text[]}; null if
     * it is not supported.
     */
    public static @Nullable PgType named(String name) {
        if (name.endsWith("[]")) {
            PgType element = BY_NAME.get(name.substring(0, name.length() - 2));
            return element == null ? null : element.array();
        }
        return BY_NAME.get(name);
    }

    /** Returns the type of a column by its declared type in SQLite; null if the declaration is empty. */
    public static @Nullable PgType ofDeclared(String declared) {
        return DeclaredTypes.of(declared.strip().toLowerCase(Locale.ROOT));
    }

    /**
     * Encodes a value that a query returned. A value that does not fit the type, as SQLite permits, is an error.
     *
     * @throws PgException if it cannot be converted without loss
     */
    public byte[] encode(Object value, boolean binary) {
        return encode(value, binary, ZoneOffset.UTC);
    }

    /** Encodes a value for a session in a time zone. */
    public byte[] encode(Object value, boolean binary, ZoneId zone) {
        PgBuffer out = new PgBuffer();
        encode(value, binary, zone, out);
        return out.toByteArray();
    }

    /**
     * Writes a cell of a DataRow message: the length of the value and the value, or -1 for null.
     *
     * @param value value from {@link java.sql.ResultSet#getObject(int)}
     * @throws PgException if it cannot be converted without loss; the buffer is then as before
     */
    public void write(@Nullable Object value, boolean binary, PgBuffer out) {
        write(value, binary, ZoneOffset.UTC, out);
    }

    /** Writes a cell for a session in a time zone. */
    public void write(@Nullable Object value, boolean binary, ZoneId zone, PgBuffer out) {
        if (value == null) {
            out.writeInt(-1);
            return;
        }
        int start = out.size();
        out.writeInt(0);
        try {
            encode(value, binary, zone, out);
        } catch (PgException e) {
            out.truncate(start);
            throw e;
        }
        out.setInt(start, out.size() - start - Integer.BYTES);
    }

    private void encode(Object value, boolean binary, ZoneId zone, PgBuffer out) {
        if (binary) {
            codec.writeBinary(value, out);
        } else {
            codec.writeText(value, zone, out);
        }
    }

    /**
     * Decodes a parameter of a session in a time zone to the value that is bound in SQLite. Arrays become JSON arrays.
     *
     * @throws PgException if the bytes are invalid
     */
    public Object decode(byte[] value, boolean binary, ZoneId zone) {
        ByteBuffer in = ByteBuffer.wrap(value);
        return binary ? codec.read(in) : parse(TextCodec.decode(in), zone);
    }

    /** Reads a literal of this type to the value that SQLite stores. */
    public Object parse(String text) {
        return codec.parse(text);
    }

    /** Reads a literal of a session in a time zone. */
    public Object parse(String text, ZoneId zone) {
        return codec.parse(text, zone);
    }

    Codec codec() {
        return codec;
    }
}
