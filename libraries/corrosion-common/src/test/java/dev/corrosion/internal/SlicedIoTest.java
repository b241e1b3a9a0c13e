package dev.corrosion.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SlicedIoTest {

    private static final int OFFSET = 3;

    @ParameterizedTest
    @ValueSource(ints = {1, 8191, 8192, 8193, 100_000})
    void allBytesPassInSlices(int length) throws IOException {
        byte[] bytes = new byte[OFFSET + length + 1];
        new Random(length).nextBytes(bytes);
        List<Integer> sizes = new ArrayList<>();
        ByteArrayOutputStream target = new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] source, int offset, int size) {
                sizes.add(size);
                super.write(source, offset, size);
            }
        };

        SlicedIo.output(target).write(bytes, OFFSET, length);
        ByteArrayInputStream written = new ByteArrayInputStream(target.toByteArray()) {
            @Override
            public synchronized int read(byte[] into, int offset, int size) {
                sizes.add(size);
                return super.read(into, offset, size);
            }
        };
        byte[] read = new byte[length];

        assertThat(SlicedIo.input(written).readNBytes(read, 0, length)).isEqualTo(length);
        assertThat(read).isEqualTo(Arrays.copyOfRange(bytes, OFFSET, OFFSET + length));
        assertThat(target.size()).isEqualTo(length);
        assertThat(sizes).allMatch(size -> size <= SlicedIo.SLICE_BYTES);
    }
}
