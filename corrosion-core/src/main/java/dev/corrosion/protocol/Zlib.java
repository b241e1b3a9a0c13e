package dev.corrosion.protocol;

import java.io.ByteArrayOutputStream;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/** Compresses bytes in the format of RFC 1950. */
public final class Zlib {

    private static final int STEP_BYTES = 8 << 10;

    /** The best ratio that the format allows. */
    private static final long MAX_RATIO = 1032;

    private Zlib() {}

    /** Compresses sections into one stream. Each begins a block, and so gets codes that suit its kind of content. */
    public static byte[] deflate(byte[]... sections) {
        Deflater deflater = new Deflater(Deflater.BEST_SPEED);
        try {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            byte[] step = new byte[STEP_BYTES];
            for (byte[] section : sections) {
                deflater.setInput(section);
                int size;
                do {
                    size = deflater.deflate(step, 0, step.length, Deflater.SYNC_FLUSH);
                    out.write(step, 0, size);
                } while (size == step.length);
            }
            deflater.finish();
            while (!deflater.finished()) {
                out.write(step, 0, deflater.deflate(step));
            }
            return out.toByteArray();
        } finally {
            deflater.end();
        }
    }

    /**
     * Decompresses bytes.
     *
     * @param size the size that the sender has declared, which the caller has checked against its limit
     * @throws ProtocolException unless the bytes inflate to exactly that size
     */
    public static byte[] inflate(byte[] deflated, int size) {
        if (size > MAX_RATIO * deflated.length) {
            throw new ProtocolException("compressed data does not have its declared size of " + size + " bytes");
        }
        Inflater inflater = new Inflater();
        try {
            inflater.setInput(deflated);
            byte[] bytes = new byte[size];
            // With the whole input at hand, each call fills the buffer or reaches the end of the data.
            if (inflater.inflate(bytes) < size || inflater.inflate(new byte[1]) > 0 || !inflater.finished()) {
                throw new ProtocolException("compressed data does not have its declared size of " + size + " bytes");
            }
            return bytes;
        } catch (DataFormatException e) {
            throw new ProtocolException("compressed data cannot be decompressed", e);
        } finally {
            inflater.end();
        }
    }
}
