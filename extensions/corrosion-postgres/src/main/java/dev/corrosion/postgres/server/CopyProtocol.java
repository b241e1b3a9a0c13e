package dev.corrosion.postgres.server;

import dev.corrosion.memory.HeapMeter;
import dev.corrosion.postgres.copy.CopyDecoder;
import dev.corrosion.postgres.copy.CopyEncoder;
import dev.corrosion.postgres.protocol.FatalException;
import dev.corrosion.postgres.protocol.Message;
import dev.corrosion.postgres.protocol.MessageWriter;
import dev.corrosion.postgres.sql.CopyOptions;
import dev.corrosion.postgres.sql.PgStatement.Kind;
import dev.corrosion.postgres.type.PgBuffer;
import dev.corrosion.postgres.type.PgException;
import java.io.EOFException;
import java.io.IOException;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;

/** Runs COPY ... TO STDOUT and FROM STDIN. */
final class CopyProtocol {

    private final Statements statements;
    private final Wire wire;
    private final Running running;
    private final int maxRowBytes;

    CopyProtocol(Statements statements, Wire wire, Running running, int maxRowBytes) {
        this.statements = statements;
        this.wire = wire;
        this.running = running;
        this.maxRowBytes = maxRowBytes;
    }

    /** Runs a statement and returns the tag for CommandComplete. */
    String run(Translated translated) throws IOException, SQLException {
        statements.transaction().requireIntact();
        statements.requireAccess(translated);
        CopyOptions options = translated.statement().copy();
        if (options == null) {
            throw new IllegalStateException("COPY without options: " + translated.statement());
        }
        return "COPY "
                + (translated.statement().kind() == Kind.COPY_OUT
                        ? send(translated, options)
                        : receive(translated, options));
    }

    /** Writes CopyInResponse or CopyOutResponse. */
    private void begin(char type, int columns, CopyOptions options) throws IOException {
        int format = options.format() == CopyOptions.Format.BINARY ? 1 : 0;
        PgBuffer body = wire.out().begin(type).writeByte(format).writeShort(columns);
        for (int i = 0; i < columns; i++) {
            body.writeShort(format);
        }
        wire.out().end();
    }

    private long send(Translated translated, CopyOptions options) throws IOException, SQLException {
        MessageWriter out = wire.out();
        CopyEncoder encoder = CopyEncoder.of(options, statements.zone());
        long count = 0;
        if (translated.plan().locks()) {
            statements.transaction().writing(translated.plan().nowait());
        }
        try (PreparedStatement statement = statements
                .transaction()
                .reading()
                .prepareStatement(translated.statement().sql())) {
            running.use(statement);
            try (ResultSet rows = statement.executeQuery()) {
                boolean hasRow = rows.next();
                ResultColumns columns = translated.columns().completedBy(hasRow ? rows : null);
                int width = columns.names().size();
                begin('H', width, options);
                finish(encoder.begin(columns.names(), out.begin('d')));
                for (; hasRow; hasRow = rows.next()) {
                    running.check();
                    PgBuffer body = out.begin('d');
                    encoder.beginRow(width, body);
                    for (int i = 0; i < width; i++) {
                        try (HeapMeter meter = new HeapMeter()) {
                            encoder.write(columns.type(i), JdbcResult.read(rows, i + 1, body, meter), body);
                        }
                    }
                    encoder.endRow(body);
                    out.end();
                    count++;
                }
            }
        }
        finish(encoder.end(out.begin('d')));
        out.write('c');
        return count;
    }

    private void finish(boolean isUsed) throws IOException {
        if (isUsed) {
            wire.out().end();
        } else {
            wire.out().discard();
        }
    }

    private long receive(Translated translated, CopyOptions options) throws IOException, SQLException {
        try (CopyInsert insert = new CopyInsert(statements, translated.statement(), options, running)) {
            CopyDecoder decoder = CopyDecoder.of(options, maxRowBytes, insert::add);
            begin('G', translated.statement().parameters().size(), options);
            wire.out().flush();
            while (accept(decoder)) {
                running.check();
                running.restart(statements.timeout());
                insert.writeIfFull();
            }
            decoder.end();
            return insert.finish();
        }
    }

    /** Reads the next message. Returns false after the last one. */
    private boolean accept(CopyDecoder decoder) throws IOException {
        Message message = wire.in().next();
        if (message == null) {
            throw new EOFException("unexpected EOF on client connection during COPY");
        }
        switch (message.type()) {
            case 'd' -> decoder.accept(message.readBytes(message.remaining()));
            case 'c' -> {
                return false;
            }
            case 'f' -> throw new PgException("57014", "the client ended the COPY: " + message.readString());
            case 'H', 'S' -> {
                // clients may send them at any time
            }
            default ->
                throw new FatalException(
                        "08P01", "message of type " + (int) message.type() + " within the data of a COPY");
        }
        return true;
    }
}
