package dev.corrosion.dns.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.List;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullUnmarked
class QueryReaderTests {

    /** Header of a query with one question. */
    private static final String HEADER = "abcd 0100 0001 0000 0000 0000 ";

    private static final String NAME = "06 4f7264455273 06 636f6e73756c 00 ";

    private static final String OPTIONS = "00 0029 04d0 00 00 8000 0000 ";

    static ByteBuf bytes(String hexadecimal) {
        return Unpooled.wrappedBuffer(ByteBufUtil.decodeHexDump(hexadecimal.replace(" ", "")));
    }

    @Test
    void readsQuestion() {
        Query query = QueryReader.read(bytes(HEADER + NAME + "0021 0001"));
        assertThat(query.id()).isEqualTo(0xabcd);
        assertThat(query.problem()).isEqualTo(ResponseCode.NO_ERROR);
        assertThat(query.labels()).isEqualTo(List.of("orders", "consul"));
        assertThat(query.type()).isEqualTo(RecordType.SRV);
        assertThat(query.dnsClass()).isEqualTo(RecordType.INTERNET);
        assertThat(query.edns()).isEqualTo(new Query.Edns(false, 512, false));
        assertThat(query.question()).asHexString().isEqualTo("064F726445527306636F6E73756C0000210001");
    }

    @Test
    void readsOptions() {
        Query query = QueryReader.read(bytes("abcd 0100 0001 0000 0000 0001" + NAME + "0001 0001" + OPTIONS));
        assertThat(query.edns()).isEqualTo(new Query.Edns(true, 1232, true));
    }

    @ParameterizedTest
    @CsvSource({
        // an answer and a query without a complete header: must not be answered
        "abcd 8100 0001 0000 0000 0000 00 0001 0001, -1",
        "abcd 0100 0001 0000 0000 00, -1",
        // a zone transfer notification, no question, two questions
        "abcd 2000 0001 0000 0000 0000 00 0001 0001, 4",
        "abcd 0100 0000 0000 0000 0000, 1",
        "abcd 0100 0002 0000 0000 0000 00 0001 0001 00 0001 0001, 1",
        // a label that is too long for the message, a pointer, a name without an end, no class
        "abcd 0100 0001 0000 0000 0000 3f 61 00 0001 0001, 1",
        "abcd 0100 0001 0000 0000 0000 c00c 0001 0001, 1",
        "abcd 0100 0001 0000 0000 0000 01 61, 1",
        "abcd 0100 0001 0000 0000 0000 00 0001, 1",
        // the root
        "abcd 0100 0001 0000 0000 0000 00 0001 0001, 0",
        // an OPT record with an unknown version, two of them, one that is cut off, one in the answer section
        "abcd 0100 0001 0000 0000 0001 00 0001 0001 00 0029 04d0 00 01 0000 0000, 16",
        "abcd 0100 0001 0000 0000 0002 00 0001 0001 00 0029 04d0 00000000 0000 00 0029 04d0 00000000 0000, 1",
        "abcd 0100 0001 0000 0000 0001 00 0001 0001 00 0029 04d0 00000000 0001, 1",
        "abcd 0100 0001 0001 0000 0000 00 0001 0001 00 0029 04d0 00000000 0000, 1"
    })
    void findsProblems(String message, int problem) {
        Query query = QueryReader.read(bytes(message));
        assertThat(query == null ? -1 : query.problem()).isEqualTo(problem);
    }

    @Test
    void limitsLengthOfName() {
        String label = "3f" + "61".repeat(63);
        String longest = label.repeat(3) + "3d" + "61".repeat(61) + "00";
        assertThat(QueryReader.read(bytes(HEADER + longest + "00010001")).problem())
                .isEqualTo(ResponseCode.NO_ERROR);
        String tooLong = label.repeat(3) + "3e" + "61".repeat(62) + "00";
        assertThat(QueryReader.read(bytes(HEADER + tooLong + "00010001")).problem())
                .isEqualTo(ResponseCode.FORMAT_ERROR);
    }
}
