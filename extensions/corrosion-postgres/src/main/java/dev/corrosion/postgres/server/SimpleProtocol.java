package dev.corrosion.postgres.server;

import dev.corrosion.postgres.protocol.FatalException;
import dev.corrosion.postgres.protocol.Message;
import dev.corrosion.postgres.protocol.MessageWriter;
import dev.corrosion.postgres.sql.PgStatement.Kind;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;

/** Answers the message Query, whose text may have several statements. Without BEGIN, they are one transaction. */
final class SimpleProtocol {

    private final Statements statements;
    private final CopyProtocol copy;
    private final Wire wire;
    private final Running running;

    SimpleProtocol(Statements statements, CopyProtocol copy, Wire wire, Running running) {
        this.statements = statements;
        this.copy = copy;
        this.wire = wire;
        this.running = running;
    }

    void query(Message message) throws IOException {
        String text = "";
        try {
            text = message.readString();
            message.requireEnd();
            List<String> parts = statements.split(text);
            if (parts.isEmpty()) {
                wire.out().write('I');
            }
            for (int i = 0; i < parts.size(); i++) {
                text = parts.get(i);
                run(statements.translate(text), i == parts.size() - 1);
            }
            statements.endImplicitTransaction();
        } catch (FatalException | IOException e) {
            throw e;
        } catch (SQLException | RuntimeException | Error e) {
            statements.fail(e, text, wire.out());
        }
    }

    private void run(Translated translated, boolean isLast) throws IOException, SQLException {
        MessageWriter out = wire.out();
        Kind kind = translated.statement().kind();
        if (kind == Kind.EMPTY) {
            out.write('I');
            return;
        }
        String tag = running.call(statements.timeout(), () -> {
            String done = kind == Kind.COPY_IN || kind == Kind.COPY_OUT ? copy.run(translated) : send(translated);
            if (isLast) {
                statements.endImplicitTransaction(); // before the client is told that it has succeeded
            }
            return done;
        });
        out.write('C', Objects.requireNonNull(tag));
    }

    /** Sends the rows of a statement and returns the tag for CommandComplete. */
    private String send(Translated translated) throws IOException, SQLException {
        try (Result result = statements.run(Prepared.simple(translated), List.of())) {
            ResultColumns columns = result.columns();
            if (columns != null) {
                columns.write(wire.out(), Formats.TEXT);
                result.send(wire.out(), Formats.TEXT, 0);
            }
            return result.tag();
        }
    }
}
