package dev.corrosion.postgres.server;

import dev.corrosion.postgres.protocol.FatalException;
import dev.corrosion.postgres.protocol.Message;
import dev.corrosion.postgres.protocol.MessageWriter;
import dev.corrosion.postgres.sql.PgStatement.Kind;
import dev.corrosion.postgres.type.PgBuffer;
import dev.corrosion.postgres.type.PgException;
import dev.corrosion.postgres.type.PgType;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Answers the messages Parse, Bind, Describe, Execute, Close, Flush and Sync. After an error, all up to the next Sync are skipped. */
final class ExtendedProtocol {

    private static final int STATEMENT = 'S';
    private static final int PORTAL = 'P';

    private final Statements statements;
    private final SessionObjects objects;
    private final CopyProtocol copy;
    private final Wire wire;
    private final Running running;
    private boolean skipping;

    /** Statement to which an error refers. */
    private String text = "";

    ExtendedProtocol(Statements statements, SessionObjects objects, CopyProtocol copy, Wire wire, Running running) {
        this.statements = statements;
        this.objects = objects;
        this.copy = copy;
        this.wire = wire;
        this.running = running;
    }

    /**
     * Answers a message.
     *
     * @return whether ReadyForQuery follows
     */
    boolean handle(Message message) throws IOException {
        char type = message.type();
        boolean ready = type == 'S' || type == 'F';
        if (type == 'S') {
            skipping = false;
        }
        if (skipping) {
            return false;
        }
        try {
            answer(message);
        } catch (FatalException | IOException e) {
            throw e;
        } catch (SQLException | RuntimeException | Error e) {
            statements.fail(e, text, wire.out());
            skipping = !ready;
        }
        return ready;
    }

    private void answer(Message message) throws IOException, SQLException {
        switch (message.type()) {
            case 'P' -> parse(message);
            case 'B' -> bind(message);
            case 'D' -> describe(message);
            case 'E' -> execute(message);
            case 'C' -> close(message);
            case 'H' -> wire.out().flush();
            case 'S' -> statements.endImplicitTransaction();
            case 'F' -> throw new PgException("0A000", "function calls are not supported: use SELECT");
            case 'd', 'c', 'f' -> {
                // left over from a COPY that has failed
            }
            default -> throw new FatalException("08P01", "unknown message type " + (int) message.type());
        }
    }

    private void parse(Message message) throws IOException, SQLException {
        String name = message.readString();
        text = message.readString();
        int[] types = new int[message.readShort()];
        for (int i = 0; i < types.length; i++) {
            types[i] = message.readInt();
        }
        message.requireEnd();
        List<String> parts = statements.split(text);
        if (parts.size() > 1) {
            throw new PgException("42601", "a prepared statement must be a single statement");
        }
        objects.add(name, Prepared.of(statements.translate(parts.isEmpty() ? "" : parts.get(0), types)));
        wire.out().write('1');
    }

    private void bind(Message message) throws IOException, SQLException {
        String portal = message.readString();
        Prepared prepared = objects.statement(message.readString());
        text = prepared.translated().text();
        statements.refresh(prepared);
        int size = message.remaining();
        List<@Nullable Object> parameters = prepared.readParameters(message, statements.zone());
        Formats formats = Formats.read(message);
        message.requireEnd();
        objects.add(portal, new Portal(prepared, parameters, formats, size));
        wire.out().write('2');
    }

    private void describe(Message message) throws IOException, SQLException {
        int what = message.readByte();
        String name = message.readString();
        if (what == STATEMENT) {
            Prepared prepared = objects.statement(name);
            text = prepared.translated().text();
            PgBuffer body =
                    wire.out().begin('t').writeShort(prepared.parameters().size());
            for (PgType type : prepared.parameters()) {
                body.writeInt(type.oid());
            }
            wire.out().end();
            describe(statements.describe(prepared), Formats.TEXT);
        } else if (what == PORTAL) {
            Portal portal = objects.portal(name);
            text = portal.prepared().translated().text();
            describe(running.call(statements.timeout(), () -> columns(portal)), portal.formats());
        } else {
            throw new PgException("08P01", "Describe is for S (statement) or P (portal), not " + what);
        }
    }

    /** A query is run now, since its first row may tell the types of the columns. A write is not: the client may not want it. */
    private @Nullable ResultColumns columns(Portal portal) throws SQLException {
        Kind kind = portal.prepared().statement().kind();
        Result result = portal.result();
        if (result == null
                && (kind == Kind.QUERY || kind == Kind.CATALOG_QUERY)
                && portal.prepared().columns() == null) {
            result = start(portal);
        }
        if (result == null) {
            return statements.describe(portal.prepared());
        }
        ResultColumns columns = result.columns();
        if (columns != null) {
            portal.prepared().described(columns);
        }
        return columns;
    }

    private void describe(@Nullable ResultColumns columns, Formats formats) throws IOException {
        if (columns == null) {
            wire.out().write('n');
        } else {
            formats.requireFits(columns.names().size(), "result");
            columns.write(wire.out(), formats);
        }
    }

    private Result start(Portal portal) throws SQLException {
        objects.requireFewOpenResults();
        Result result = statements.run(portal.prepared(), portal.parameters());
        portal.setResult(result);
        return result;
    }

    private void execute(Message message) throws IOException, SQLException {
        Portal portal = objects.portal(message.readString());
        int max = Math.max(message.readInt(), 0);
        message.requireEnd();
        Translated translated = portal.prepared().translated();
        text = translated.text();
        MessageWriter out = wire.out();
        Kind kind = translated.statement().kind();
        if (kind == Kind.EMPTY) {
            out.write('I');
            return;
        }
        String tag = running.call(
                statements.timeout(),
                () -> kind == Kind.COPY_IN || kind == Kind.COPY_OUT ? copy.run(translated) : send(portal, max));
        if (tag == null) {
            out.write('s');
        } else {
            out.write('C', tag);
        }
    }

    /** Sends rows. Returns the tag for CommandComplete; null if rows are left. */
    private @Nullable String send(Portal portal, int max) throws IOException, SQLException {
        Result result = portal.result();
        if (result == null) {
            result = start(portal);
        }
        return result.send(wire.out(), portal.formats(), max) ? result.tag() : null;
    }

    private void close(Message message) throws IOException {
        int what = message.readByte();
        String name = message.readString();
        if (what == STATEMENT) {
            objects.closeStatement(name);
        } else if (what == PORTAL) {
            objects.closePortal(name);
        } else {
            throw new PgException("08P01", "Close is for S (statement) or P (portal), not " + what);
        }
        wire.out().write('3');
    }
}
