package dev.corrosion.postgres.server;

import dev.corrosion.internal.Quietly;
import dev.corrosion.postgres.protocol.FatalException;
import dev.corrosion.postgres.protocol.MessageWriter;
import dev.corrosion.postgres.sql.PgStatement;
import dev.corrosion.postgres.sql.PgStatement.Kind;
import dev.corrosion.postgres.type.PgException;
import dev.corrosion.postgres.type.PgType;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Runs the statements of a session, whichever protocol they arrive with. Not thread-safe. */
final class Statements implements AutoCloseable {

    private final Backend backend;
    private final Client client;
    private final Transaction transaction;
    private final Settings settings;
    private final Channels channels;
    private final SessionObjects objects;
    private final Running running;
    private final StatementCache cache;
    private @Nullable Connection catalog;

    Statements(
            Backend backend,
            Client client,
            Settings settings,
            Channels channels,
            SessionObjects objects,
            Running running) {
        this.backend = backend;
        this.client = client;
        this.transaction = new Transaction(backend, client.caller(), settings, running);
        this.settings = settings;
        this.channels = channels;
        this.objects = objects;
        this.running = running;
        this.cache = new StatementCache(backend.translators());
    }

    Transaction transaction() {
        return transaction;
    }

    /** Returns the timeout for the next statement. */
    Duration timeout() {
        return settings.statementTimeout();
    }

    ZoneId zone() {
        return settings.zone();
    }

    /** Returns the statements of a text. */
    List<String> split(String text) throws SQLException {
        return cache.split(text);
    }

    /** @param types OIDs that the client declares for the first parameters; 0 if the server shall find the type */
    Translated translate(String text, int... types) throws SQLException {
        List<@Nullable PgType> declared = new ArrayList<>();
        for (int type : types) {
            declared.add(type == 0 || type == PgType.UNKNOWN.oid() ? null : PgType.of(type));
        }
        return cache.get(new Translated.Source(text, zone(), declared));
    }

    /** Translates a prepared statement anew if the schema or the time zone has changed. */
    void refresh(Prepared prepared) throws SQLException {
        Translated old = prepared.translated();
        if (!cache.isCurrent(old) || !old.source().zone().equals(zone())) {
            prepared.replace(cache.get(
                    new Translated.Source(old.text(), zone(), old.source().declared())));
        }
    }

    /** Ends a transaction that was not begun by BEGIN. */
    void endImplicitTransaction() throws SQLException {
        if (!transaction.isExplicit()) {
            objects.closePortals();
            transaction.commit();
        }
    }

    /** Fails the transaction, and tells the client why. */
    void fail(Throwable cause, String text, MessageWriter out) throws IOException {
        ErrorResponse failure = client.told(cause, text);
        out.discard();
        objects.closePortals();
        transaction.fail();
        if (failure.isFatal()) {
            throw new FatalException(failure.sqlState(), failure.message());
        }
        failure.write(out);
    }

    /**
     * Returns the columns of a statement without running it; null if it returns no rows. Types that are unknown until then are text.
     */
    @Nullable ResultColumns describe(Prepared prepared) throws SQLException {
        ResultColumns known = prepared.columns();
        if (known != null) {
            return known;
        }
        PgStatement statement = prepared.statement();
        ResultColumns found =
                switch (statement.kind()) {
                    case QUERY, CATALOG_QUERY, WRITE -> {
                        requireAccess(prepared.translated());
                        ResultColumns columns = prepared.translated().columns();
                        yield columns.names().isEmpty() ? null : columns.completedBy(null);
                    }
                    case SHOW -> showColumns(statement.sql());
                    default -> null;
                };
        if (found != null) {
            prepared.described(found);
        }
        return found;
    }

    /** Runs a statement other than COPY. */
    Result run(Prepared prepared, List<@Nullable Object> parameters) throws SQLException {
        PgStatement statement = prepared.statement();
        Kind kind = statement.kind();
        if (kind != Kind.COMMIT && kind != Kind.ROLLBACK && kind != Kind.ROLLBACK_TO) {
            transaction.requireIntact();
        }
        return switch (kind) {
            case QUERY, CATALOG_QUERY, WRITE -> {
                requireAccess(prepared.translated());
                JdbcResult result = JdbcResult.run(
                        prepared.translated(),
                        connection(prepared.translated()),
                        parameters,
                        prepared.columns(),
                        zone(),
                        running);
                if (kind != Kind.CATALOG_QUERY) {
                    transaction.ran(prepared.translated().plan(), parameters, result);
                }

                yield result;
            }
            case SHOW -> show(statement.sql());
            case COMMIT -> {
                objects.closePortals();
                yield TextResult.done(transaction.commit() ? statement.tag() : "ROLLBACK");
            }
            case ROLLBACK -> {
                objects.closePortals();
                transaction.rollBack();
                yield TextResult.done(statement.tag());
            }
            default -> {
                command(statement);
                yield TextResult.done(statement.tag());
            }
        };
    }

    private Connection connection(Translated translated) throws SQLException {
        Kind kind = translated.statement().kind();
        if (kind == Kind.CATALOG_QUERY) {
            return catalog();
        }
        return kind == Kind.WRITE || translated.plan().locks()
                ? transaction.writing(translated.plan().nowait())
                : transaction.querying();
    }

    private Connection catalog() throws SQLException {
        Connection open = catalog;
        if (open == null) {
            open = backend.catalog().connect(client.info(), settings);
            catalog = open;
        }
        return open;
    }

    void requireAccess(Translated translated) {
        client.require(translated.plan());
    }

    private void command(PgStatement statement) throws SQLException {
        String name = statement.sql();
        switch (statement.kind()) {
            case BEGIN, BEGIN_READ_ONLY -> begin(statement);
            case SAVEPOINT -> transaction.savepoint(name);
            case RELEASE -> transaction.releaseSavepoint(name);
            case ROLLBACK_TO -> transaction.rollBackTo(name);
            case SET -> set(statement);
            case RESET -> settings.reset(name);
            case LISTEN -> channels.listen(name, statement.value(), client);
            case UNLISTEN -> channels.unlisten(name);
            case DEALLOCATE -> {
                if (name.isEmpty()) {
                    objects.closeStatements();
                } else {
                    objects.statement(name); // it must exist
                    objects.closeStatement(name);
                }
            }
            case DISCARD -> discard(name);
            default -> throw new PgException("0A000", statement.tag() + " is not supported here");
        }
    }

    private void begin(PgStatement statement) {
        transaction.begin();
        if (statement.value() != null) {
            settings.set(Settings.ISOLATION, statement.value(), true);
        }
        if (statement.kind() == Kind.BEGIN_READ_ONLY || !statement.sql().isEmpty()) {
            settings.set(Settings.READ_ONLY, statement.kind() == Kind.BEGIN ? "off" : "on", true);
        }
    }

    private void set(PgStatement statement) {
        String[] names = statement.sql().split(",", 2);
        String[] values =
                statement.value() == null ? new String[1] : statement.value().split(",", names.length);
        for (int i = 0; i < values.length; i++) {
            settings.set(names[i], values[i], statement.local());
        }
    }

    private void discard(String what) {
        if (!what.equalsIgnoreCase("all")) {
            return; // there are no plans, sequences and temporary tables
        }
        if (transaction.isExplicit()) {
            throw new PgException("25001", "DISCARD ALL cannot run inside a transaction block");
        }
        channels.unlisten("*");
        settings.reset("all");
        objects.closeStatements();
    }

    private static ResultColumns showColumns(String name) {
        return name.equalsIgnoreCase("all")
                ? ResultColumns.ofText("name", "setting", "description")
                : ResultColumns.ofText(name);
    }

    private Result show(String name) {
        List<List<String>> rows = new ArrayList<>();
        if (name.equalsIgnoreCase("all")) {
            for (Map.Entry<String, String> setting : settings.entrySet()) {
                rows.add(List.of(setting.getKey(), setting.getValue(), ""));
            }
        } else {
            rows.add(List.of(settings.show(name)));
        }
        return new TextResult(showColumns(name), rows, "SHOW");
    }

    @Override
    public void close() {
        cache.close();
        transaction.close();
        Quietly.close(catalog);
    }
}
