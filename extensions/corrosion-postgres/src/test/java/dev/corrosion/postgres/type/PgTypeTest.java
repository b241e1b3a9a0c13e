package dev.corrosion.postgres.type;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.ZoneOffset;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("medium")
class PgTypeTest {

    private static Object value(String sqlite) {
        if (sqlite.startsWith("x'")) {
            return HexFormat.of().parseHex(sqlite.substring(2, sqlite.length() - 1));
        } else if (sqlite.startsWith("'")) {
            return sqlite.substring(1, sqlite.length() - 1);
        }
        return sqlite.matches("-?\\d+") ? (Object) Long.parseLong(sqlite) : (Object) Double.parseDouble(sqlite);
    }

    /** The binary forms are those that a PostgreSQL server sends. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            BOOL        | 1                          | t                             | 01
            BOOL        | 0                          | f                             | 00
            INT2        | -2                         | -2                            | fffe
            INT4        | 70000                      | 70000                         | 00011170
            INT8        | 9007199254740993           | 9007199254740993              | 0020000000000001
            INT8        | -9223372036854775808       | -9223372036854775808          | 8000000000000000
            OID         | 4294967295                 | 4294967295                    | ffffffff
            FLOAT4      | 1.5                        | 1.5                           | 3fc00000
            FLOAT8      | 1.0                        | 1                             | 3ff0000000000000
            FLOAT8      | 1e20                       | 1e+20                         | 4415af1d78b58c40
            FLOAT8      | 0.00001                    | 1e-05                         | 3ee4f8b588e368f1
            NUMERIC     | 0                          | 0                             | 0000000000000000
            NUMERIC     | 10000                      | 10000                         | 0001000100000000 0001
            NUMERIC     | -12.5                      | -12.5                         | 0002000040000001 000c1388
            NUMERIC     | 0.0001                     | 0.0001                        | 0001ffff00000004 0001
            NUMERIC     | '12345678901234567890.12'  | 12345678901234567890.12       | 0006000400000002 04d2162e23340d801ed204b0
            TEXT        | 'é'                        | é                             | c3a9
            TEXT        | 5                          | 5                             | 35
            BYTEA       | x'00ff'                    | \\x00ff                       | 00ff
            DATE        | '2026-03-01'               | 2026-03-01                    | 00002554
            TIME        | '08:30'                    | 08:30:00                      | 000000071fe6f200
            TIMESTAMP   | '2026-03-01T08:30'         | 2026-03-01 08:30:00           | 0002eef10b727200
            TIMESTAMPTZ | '2026-03-01T08:30:00.5Z'   | 2026-03-01 08:30:00.5+00      | 0002eef10b7a1320
            TIMESTAMPTZ | '2026-03-01T10:30:00+02:00'| 2026-03-01 08:30:00+00        | 0002eef10b727200
            TIMESTAMPTZ | '2026-03-01 08:30:00'      | 2026-03-01 08:30:00+00        | 0002eef10b727200
            INTERVAL    | 'PT26H'                    | 26:00:00                      | 00000015cafea800 0000000000000000
            UUID        | '6f1c1e0a-0000-4000-8000-000000000001' | 6f1c1e0a-0000-4000-8000-000000000001 | 6f1c1e0a000040008000000000000001
            JSONB       | '[1]'                      | [1]                           | 015b315d
            INT4_ARRAY  | '[1,null]'                 | {1,NULL}                      | 000000010000000100000017 0000000200000001 0000000400000001 ffffffff
            TEXT_ARRAY  | '["a b","","null"]'        | {"a b","","null"}             | 000000010000000000000019 0000000300000001 00000003612062 00000000 000000046e756c6c
            INT2VECTOR  | '[1,2]'                    | 1 2                           | 000000010000000000000015 0000000200000000 000000020001 000000020002
            """)
    void hasTheFormatsOfPostgres(PgType type, String stored, String text, String binary) {
        assertThat(new String(type.encode(value(stored), false), UTF_8)).isEqualTo(text.replace("\\\\", "\\"));
        assertThat(HexFormat.of().formatHex(type.encode(value(stored), true))).isEqualTo(binary.replace(" ", ""));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            BOOL        | 2                      | 22P02
            INT2        | 40000                  | 22003
            INT8        | 1.5                    | 22P02
            INT8        | 1e19                   | 22003
            INT8        | x'01'                  | 22P02
            FLOAT8      | 9007199254740993       | 22003
            TEXT        | x'01'                  | 22P02
            UUID        | 5                      | 22P02
            """)
    void refusesValuesThatDoNotFit(PgType type, String stored, String sqlState) {
        assertThatThrownBy(() -> type.encode(value(stored), true))
                .isInstanceOfSatisfying(
                        PgException.class, e -> assertThat(e.sqlState()).isEqualTo(sqlState));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            BOOL        | on                             | 1
            INT8        | ' 42 '                         | 42
            NUMERIC     | 10.50                          | 10.5
            NUMERIC     | 3.00                           | 3
            NUMERIC     | 0.12345678901234567890         | '0.12345678901234567890'
            TIMESTAMPTZ | 2026-03-01 10:30:00+02         | '2026-03-01T08:30:00Z'
            TIMESTAMPTZ | 2026-03-01 08:30:00.25         | '2026-03-01T08:30:00.250Z'
            TIMESTAMP   | 2026-03-01 08:30:00            | '2026-03-01T08:30'
            DATE        | 2026-03-01                     | '2026-03-01'
            INTERVAL    | 1 day 02:00:00                 | 'P1DT2H'
            UUID        | {6F1C1E0A-00004000-8000000000000001} | '6f1c1e0a-0000-4000-8000-000000000001'
            TEXT_ARRAY  | {a,"b,\\"c",NULL,"NULL"}       | '["a","b,\\"c",null,"NULL"]'
            BOOL_ARRAY  | {t,f}                          | '[true,false]'
            """)
    void readsTextOfClients(PgType type, String text, String stored) {
        String sent = text.replace("\\\\", "\\").replace("'", "");
        assertThat(type.decode(sent.getBytes(UTF_8), false, ZoneOffset.UTC))
                .isEqualTo(value(stored.replace("\\\\", "\\")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            INT4        | x                   | 22P02
            INT4        | 3000000000          | 22003
            BOOL        | o                   | 22P02
            DATE        | 2026-02-30          | 22008
            DATE        | soon                | 22007
            UUID        | 12                  | 22P02
            FLOAT8      | NaN                 | 0A000
            NUMERIC     | 1e999999999         | 22003
            TEXT_ARRAY  | {a,{b}}             | 0A000
            TEXT_ARRAY  | {a                  | 22P02
            TEXT_ARRAY  | {a,}                | 22P02
            """)
    void refusesInvalidText(PgType type, String text, String sqlState) {
        assertThatThrownBy(() -> type.decode(text.getBytes(UTF_8), false, ZoneOffset.UTC))
                .isInstanceOfSatisfying(
                        PgException.class, e -> assertThat(e.sqlState()).isEqualTo(sqlState));
    }

    @Test
    void keepsRandomValuesInBothFormats() {
        Random random = new Random(17);
        for (int i = 0; i < 20_000; i++) {
            long number = random.nextLong() >> random.nextInt(64);
            double real = Double.longBitsToDouble(random.nextLong());
            requireSame(PgType.INT8, number);
            requireSame(PgType.NUMERIC, number);
            requireSame(PgType.TEXT, "x" + number);
            requireSame(PgType.UUID, new java.util.UUID(random.nextLong(), number).toString());
            requireSame(
                    PgType.DATE,
                    java.time.LocalDate.ofEpochDay(random.nextInt(100_000)).toString());
            requireSame(
                    PgType.TIMESTAMPTZ,
                    java.time.Instant.ofEpochSecond(random.nextInt(), random.nextInt(1_000_000) * 1000L)
                            .toString());
            requireSame(PgType.TEXT_ARRAY, "[\"" + number + " \\\" \\\\ {,\",null]");
            if (!Double.isNaN(real)) {
                requireSame(PgType.FLOAT8, real);
            }
            requireSame(
                    PgType.NUMERIC,
                    random.nextInt() / 100.0 == Math.rint(random.nextInt() / 100.0) ? 1L : 0.01 + random.nextInt(1000));
        }
    }

    private static void requireSame(PgType type, Object value) {
        for (boolean binary : new boolean[] {false, true}) {
            assertThat(type.decode(type.encode(value, binary), binary, ZoneOffset.UTC))
                    .as("%s %s", type, value)
                    .isEqualTo(value);
        }
    }

    @Test
    void writesCellsWithTheirLength() {
        PgBuffer out = new PgBuffer();
        PgType.INT4.write(7L, false, out);
        PgType.INT4.write(null, false, out);
        assertThatThrownBy(() -> PgType.INT4.write("x", false, out)).isInstanceOf(PgException.class);
        assertThat(HexFormat.of().formatHex(out.toByteArray())).isEqualTo("0000000137ffffffff");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            INTEGER                     | INT8
            INT                         | INT8
            VARCHAR(20)                 | VARCHAR
            TIMESTAMP                   | TIMESTAMPTZ
            TIMESTAMP(6) WITH TIME ZONE | TIMESTAMPTZ
            DOUBLE PRECISION            | FLOAT8
            NUMERIC(10,2)               | NUMERIC
            BLOB                        | BYTEA
            BOOLEAN                     | BOOL
            CLOB                        | TEXT
            """)
    void knowsDeclaredTypes(String declared, PgType type) {
        assertThat(PgType.ofDeclared(declared)).isEqualTo(type);
    }
}
