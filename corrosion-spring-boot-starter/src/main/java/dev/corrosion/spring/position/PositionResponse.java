package dev.corrosion.spring.position;

import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.WriteListener;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import java.io.FilterWriter;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** A servlet response does not announce its commit. So this one updates its position before each call that may commit it. */
final class PositionResponse extends HttpServletResponseWrapper {

    private final ServletPosition position;
    private @Nullable ServletOutputStream stream;
    private @Nullable PrintWriter writer;

    PositionResponse(HttpServletResponse response, ServletPosition position) {
        super(response);
        this.position = position;
    }

    void beforeCommit() {
        update(false);
    }

    private void update(boolean redirects) {
        position.update((HttpServletResponse) getResponse(), redirects);
    }

    @Override
    public void setHeader(String name, @Nullable String value) {
        position.headerSet(name);
        super.setHeader(name, value);
    }

    @Override
    public void addHeader(String name, @Nullable String value) {
        position.headerSet(name);
        super.addHeader(name, value);
    }

    @Override
    public void reset() {
        super.reset();
        stream = null;
        writer = null;
    }

    @Override
    public void flushBuffer() throws IOException {
        beforeCommit();
        super.flushBuffer();
    }

    @Override
    public void sendError(int status) throws IOException {
        beforeCommit();
        super.sendError(status);
    }

    @Override
    public void sendError(int status, String message) throws IOException {
        beforeCommit();
        super.sendError(status, message);
    }

    @Override
    public void sendRedirect(String location) throws IOException {
        update(true);
        super.sendRedirect(location);
    }

    @Override
    public void sendRedirect(String location, boolean clearBuffer) throws IOException {
        update(true);
        super.sendRedirect(location, clearBuffer);
    }

    @Override
    public void sendRedirect(String location, int status) throws IOException {
        update(ResponseRules.redirects(status));
        super.sendRedirect(location, status);
    }

    @Override
    public void sendRedirect(String location, int status, boolean clearBuffer) throws IOException {
        update(ResponseRules.redirects(status));
        super.sendRedirect(location, status, clearBuffer);
    }

    @Override
    public ServletOutputStream getOutputStream() throws IOException {
        if (stream == null) {
            stream = new Bytes(super.getOutputStream());
        }
        return stream;
    }

    @Override
    public PrintWriter getWriter() throws IOException {
        if (writer == null) {
            PrintWriter target = super.getWriter();
            writer = new PrintWriter(new Characters(target)) {
                @Override
                public boolean checkError() {
                    beforeCommit(); // it flushes
                    return target.checkError();
                }
            };
        }
        return writer;
    }

    private final class Bytes extends ServletOutputStream {

        private final ServletOutputStream target;

        Bytes(ServletOutputStream target) {
            this.target = target;
        }

        @Override
        public void write(int value) throws IOException {
            beforeCommit();
            target.write(value);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            beforeCommit();
            target.write(bytes, offset, length);
        }

        @Override
        public void write(ByteBuffer bytes) throws IOException {
            beforeCommit();
            target.write(bytes);
        }

        /** Some containers use the encoding of the response here. */
        @Override
        public void print(String text) throws IOException {
            beforeCommit();
            target.print(text);
        }

        @Override
        public void flush() throws IOException {
            beforeCommit();
            target.flush();
        }

        @Override
        public void close() throws IOException {
            beforeCommit();
            target.close();
        }

        @Override
        public boolean isReady() {
            return target.isReady();
        }

        @Override
        public void setWriteListener(WriteListener listener) {
            target.setWriteListener(listener);
        }
    }

    private final class Characters extends FilterWriter {

        Characters(PrintWriter target) {
            super(target);
        }

        @Override
        public void write(int value) throws IOException {
            beforeCommit();
            super.write(value);
        }

        @Override
        public void write(char[] characters, int offset, int length) throws IOException {
            beforeCommit();
            super.write(characters, offset, length);
        }

        @Override
        public void write(String text, int offset, int length) throws IOException {
            beforeCommit();
            super.write(text, offset, length);
        }

        @Override
        public void flush() throws IOException {
            beforeCommit();
            super.flush();
        }

        @Override
        public void close() throws IOException {
            beforeCommit();
            super.close();
        }
    }
}
