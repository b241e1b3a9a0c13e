package dev.corrosion.postgres.server;

import dev.corrosion.http.SqlAccess;
import dev.corrosion.postgres.sql.PgStatement;
import dev.corrosion.postgres.sql.PgStatement.Kind;
import dev.corrosion.postgres.type.PgException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
        this.transaction = new Transaction(backend.database(), () -> new SnapshotReads(backend.corrosion(), running));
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

    /** Returns the statements of a text. */
    List<String> split(String text) throws SQLException {
        return cache.split(text);
    }

    Translated translate(String text) throws SQLException {
        return cache.get(text);
    }

    /** Ends a transaction that was not begun by BEGIN. */
    void endImplicitTransaction() throws SQLException {
        if (!transaction.isExplicit()) {
            objects.closePortals();
            transaction.commit();
        }
    }

    /** Called when a statement has failed. */
    void fail() {
        objects.closePortals();
        transaction.fail();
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
                    case QUERY, CATALOG_QUERY, WRITE -> analyse(statement);
                    case SHOW -> showColumns(statement.sql());
                    default -> null;
                };
        if (found != null) {
            prepared.described(found);
        }
        return found;
    }

    private @Nullable ResultColumns analyse(PgStatement statement) throws SQLException {
        String query = statement.kind() == Kind.WRITE ? ReturningClause.query(statement.sql()) : statement.sql();
        if (query == null) {
            return null;
        }
        requireAccess(statement);
        Connection connection = statement.kind() == Kind.CATALOG_QUERY ? catalog() : transaction.querying();
        try (PreparedStatement jdbc = connection.prepareStatement(query)) {
            return ResultColumns.of(jdbc.getMetaData(), statement.columns()).completedBy(null);
        }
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
                requireAccess(statement);
                Result result = JdbcResult.run(
                        prepared.translated(),
                        connection(kind),
                        parameters,
                        prepared.columns(),
                        cache.isCurrent(prepared.translated()),
                        running);
                if (kind == Kind.QUERY) {
                    transaction.ran(statement.sql(), parameters, result);
                }
                if (kind == Kind.WRITE && result.columns() != null) {
                    requireReadOf(result);
                }
                yield result;
            }
            case SHOW -> show(statement.sql());
            case COMMIT -> {
                objects.closePortals();
                settings.endTransaction();
                yield TextResult.done(transaction.commit() ? statement.tag() : "ROLLBACK");
            }
            case ROLLBACK -> {
                objects.closePortals();
                settings.endTransaction();
                transaction.rollBack();
                yield TextResult.done(statement.tag());
            }
            default -> {
                command(statement);
                yield TextResult.done(statement.tag());
            }
        };
    }

    /** RETURNING reads the changed rows. The error rolls back the write. */
    private void requireReadOf(Result returned) {
        boolean permitted = false;
        try {
            client.access().requireRead();
            permitted = true;
        } finally {
            if (!permitted) {
                returned.close();
            }
        }
    }

    private Connection connection(Kind kind) throws SQLException {
        return switch (kind) {
            case WRITE -> writing();
            case CATALOG_QUERY -> catalog();
            default -> transaction.querying();
        };
    }

    /** Returns the connection for a write. */
    Connection writing() throws SQLException {
        if (!transaction.isExplicit() && settings.isOn("default_transaction_read_only")) {
            throw new PgException("25006", "cannot write in a read-only transaction");
        }
        return transaction.writing();
    }

    private Connection catalog() throws SQLException {
        Connection open = catalog;
        if (open == null) {
            open = backend.catalog().connect(client.info(), settings.view());
            catalog = open;
        }
        return open;
    }

    void requireAccess(PgStatement statement) {
        SqlAccess access = client.access();
        switch (statement.kind()) {
            case QUERY, COPY_OUT ->
                access.requireRead(statement.sql(), statement.parameters().size());
            case WRITE, COPY_IN -> access.requireWrite(statement.sql());
            case CATALOG_QUERY -> {
                if (access.isLimited()) {
                    CatalogAccess.require(statement.sql());
                }
            }
            default -> {
                // needs no permission
            }
        }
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
            case LISTEN -> channels.listen(name, statement.value(), client.access());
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

    private void begin(PgStatement statement) throws SQLException {
        String isolation = statement.value();
        transaction.begin(
                statement.kind() == Kind.BEGIN_READ_ONLY || settings.isOn("default_transaction_read_only"),
                isIsolated(isolation == null ? settings.find("default_transaction_isolation") : isolation));
    }

    private static boolean isIsolated(@Nullable String level) {
        return "repeatable read".equalsIgnoreCase(level) || "serializable".equalsIgnoreCase(level);
    }

    private void set(PgStatement statement) throws SQLException {
        String name = statement.sql();
        String value = statement.value();
        boolean local = statement.local();
        if (local && !transaction.isExplicit()) {
            return; // PostgreSQL only warns, too
        }
        if (local && value != null && name.equals("transaction_isolation")) {
            transaction.begin(transaction.isReadOnly(), isIsolated(value));
        } else if (local && value != null && name.equals("transaction_read_only")) {
            transaction.begin(value.equals("on"), transaction.isIsolated());
        } else {
            settings.set(name, value, local);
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

    /** Returns a setting that is the same for all sessions. */
    private String serverSetting(String name) throws SQLException {
        try (PreparedStatement select = catalog().prepareStatement("SELECT current_setting(?)")) {
            select.setString(1, name);
            try (ResultSet row = select.executeQuery()) {
                return row.next() ? row.getString(1) : "";
            }
        }
    }

    private static ResultColumns showColumns(String name) {
        return name.equalsIgnoreCase("all")
                ? ResultColumns.ofText("name", "setting", "description")
                : ResultColumns.ofText(name);
    }

    private Result show(String name) throws SQLException {
        List<List<String>> rows = new ArrayList<>();
        if (name.equalsIgnoreCase("all")) {
            for (Map.Entry<String, String> setting : settings.all().entrySet()) {
                rows.add(List.of(setting.getKey(), setting.getValue(), ""));
            }
        } else {
            String value = settings.find(name);
            rows.add(List.of(value == null ? serverSetting(name) : value));
        }
        return new TextResult(showColumns(name), rows, "SHOW");
    }

    @Override
    public void close() {
        cache.close();
        transaction.close();
        if (catalog != null) {
            Translated.closeQuietly(Objects.requireNonNull(catalog));
        }
    }
}
