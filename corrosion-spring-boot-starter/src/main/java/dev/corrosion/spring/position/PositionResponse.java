package dev.corrosion.spring.position;

import dev.corrosion.spring.position.Positions.Received;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.WriteListener;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import java.io.FilterWriter;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;

/** A servlet response does not announce its commit. So this one updates its position before each call that may commit it. */
final class PositionResponse extends HttpServletResponseWrapper {

    /** What the response needs of its request. */
    record Request(Received received, boolean onlyReads, boolean secure) {}

    private final Positions positions;
    private final Request request;

    /** The state from which the headers were last set. */
    private PositionMemory known = PositionMemory.EMPTY;

    private @Nullable ServletOutputStream stream;
    private @Nullable PrintWriter writer;

    PositionResponse(HttpServletResponse response, Positions positions, Request request) {
        super(response);
        this.positions = positions;
        this.request = request;
    }

    void beforeCommit() {
        update(false);
    }

    @SuppressWarnings("ReferenceEquality") // this runs for each write, and an equal state only costs an update
    private void update(boolean redirects) {
        PositionMemory now = positions.memory();
        if (now == known || isCommitted() || !(redirects || getsPosition())) {
            return;
        }
        known = now;
        String position = positions.forResponse(request.received(), getHeader(Positions.HEADER));
        if (position != null) {
            setHeader(Positions.HEADER, position);
            List<String> cookies =
                    ResponseRules.withCookie(getHeaders(HttpHeaders.SET_COOKIE), position, request.secure());
            setHeader(HttpHeaders.SET_COOKIE, cookies.get(0));
            cookies.subList(1, cookies.size()).forEach(cookie -> addHeader(HttpHeaders.SET_COOKIE, cookie));
        }
    }

    private boolean getsPosition() {
        return !request.onlyReads() || ResponseRules.redirects(getStatus()) || containsHeader(HttpHeaders.SET_COOKIE);
    }

    @Override
    public void reset() {
        super.reset();
        known = PositionMemory.EMPTY;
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
