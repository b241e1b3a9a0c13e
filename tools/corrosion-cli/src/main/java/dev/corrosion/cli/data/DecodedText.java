package dev.corrosion.cli.data;

import dev.corrosion.CorrosionException;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Text of a stream of any size. Unlike {@code TextFile} it keeps line ends and NUL, which may be part of a value. */
final class DecodedText extends Reader {

    /** Encodings with a byte-order mark. That of UTF-16 is a prefix of that of UTF-32. */
    private static final List<String> MARKED = List.of("UTF-8", "UTF-32LE", "UTF-32BE", "UTF-16LE", "UTF-16BE");

    private static final int BUFFER = 16 << 10;

    private final InputStream in;
    private final String name;
    private final CharsetDecoder decoder;
    private final ByteBuffer bytes = ByteBuffer.allocate(BUFFER).flip();
    private final CharBuffer characters = CharBuffer.allocate(BUFFER).flip();
    private long line = 1;
    private char previous;

    /** @param encoding applies if there is no byte-order mark; null for UTF-8 */
    DecodedText(InputStream in, String name, @Nullable Charset encoding) throws IOException {
        this.in = in;
        this.name = name;
        fill();
        this.decoder = detect(encoding).newDecoder();
    }

    private Charset detect(@Nullable Charset encoding) {
        for (String marked : MARKED) {
            ByteBuffer mark = Charset.forName(marked).encode("\uFEFF");
            if (bytes.limit() >= mark.limit() && bytes.slice(0, mark.limit()).equals(mark)) {
                bytes.position(mark.limit());
                return Charset.forName(marked);
            }
        }
        if (encoding == null && bytes.limit() > 1 && (bytes.get(0) == 0 || bytes.get(1) == 0)) {
            throw invalid("looks like UTF-16 without a byte-order mark");
        }
        return encoding == null ? StandardCharsets.UTF_8 : encoding;
    }

    /** Returns whether the stream has ended. */
    private boolean fill() throws IOException {
        bytes.compact();
        int count = in.readNBytes(bytes.array(), bytes.position(), bytes.remaining());
        bytes.position(bytes.position() + count).flip();
        return bytes.limit() < BUFFER;
    }

    @Override
    public int read(char[] target, int offset, int length) throws IOException {
        while (!characters.hasRemaining()) {
            boolean ended = fill();
            if (!bytes.hasRemaining()) {
                return -1;
            }
            decode(ended);
        }
        int count = Math.min(length, characters.remaining());
        characters.get(target, offset, count);
        return count;
    }

    private void decode(boolean ended) {
        CoderResult result = decoder.decode(bytes, characters.clear(), ended);
        characters.flip();
        for (int i = 0; i < characters.limit(); i++) {
            char next = characters.get(i);
            if (next == '\r' || (next == '\n' && previous != '\r')) {
                line++;
            }
            previous = next;
        }
        if (result.isError()) {
            throw invalid("is not " + decoder.charset().name());
        }
    }

    private CorrosionException invalid(String problem) {
        return new CorrosionException(
                name + ", line " + line + ", " + problem + ": save it as UTF-8, or name its encoding with --encoding");
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
