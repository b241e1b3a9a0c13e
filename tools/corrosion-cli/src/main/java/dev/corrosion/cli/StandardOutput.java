package dev.corrosion.cli;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/** Standard output whose failure ends the command. Its exception is unchecked, since printers swallow the checked one. */
final class StandardOutput extends OutputStream {

    private final OutputStream target = new FileOutputStream(FileDescriptor.out);

    /** The output is incomplete. */
    static final class Failure extends RuntimeException {

        Failure(IOException cause) {
            super("cannot write to the standard output: " + cause.getMessage(), cause);
        }

        /** Whether the reader has left, as {@code head} does. */
        boolean isBrokenPipe() {
            return String.valueOf(getMessage()).endsWith("Broken pipe");
        }
    }

    @Override
    public void write(int value) {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        try {
            target.write(bytes, offset, length);
        } catch (IOException e) {
            throw new Failure(e);
        }
    }
}
