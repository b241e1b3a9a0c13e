package dev.corrosion.crdt.replica;

import dev.corrosion.store.StatementChecks;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.sqlite.Function;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.core.DB;

/**
 * Enforces foreign keys for the statements of local transactions. On the writer thread, or the thread that has borrowed its connection.
 *
 * <p>SQLite's own enforcement stays off. It cannot be switched within a transaction, and one transaction holds both local writes and
 * merges. It would also refuse to update an orphan, and cascade when a parent is replaced.
 *
 * <p>The noted values are in temporary tables, so they follow each rollback. A batch whose values are gone is simply empty.
 */
public final class ForeignKeys implements StatementChecks {

    /** Generations of one cascade. It ends a loop of triggers that insert what the cascade deletes. */
    private static final int MAX_ROUNDS = 1_000_000;

    static final String COUNTED = InternalTables.PREFIX + "counted";

    static final String CREATE_COUNTED =
            "CREATE TEMP TABLE IF NOT EXISTS " + COUNTED + " (one PRIMARY KEY) WITHOUT ROWID";

    /** An action is no part of {@code changes()}, which can be set only by a statement that writes as many rows. */
    private static final String SET_CHANGES = "WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT ?)"
            + " REPLACE INTO " + COUNTED + " SELECT 1 FROM n";

    /** What the running statement is subject to. */
    public enum Scope {
        NOTHING,
        ACTIONS,
        ACTIONS_AND_CHECKS
    }

    private record Compiled(ForeignKeyRule rule, String missing, String resolution) {}

    private final WriterConnection writer;

    /** Only grows, so that a number is still right after the rollback of a change of the schema. */
    private final List<Compiled> rules = new ArrayList<>();

    private final Map<ForeignKeyRule, Integer> numbers = new HashMap<>();

    /** The open batches, by the numbers of their rules. */
    private final NavigableMap<Integer, Long> actions = new TreeMap<>();

    private final Map<Integer, Long> checks = new TreeMap<>();
    private final Map<Integer, Long> deferred = new TreeMap<>();

    private final Set<String> usedTables = new TreeSet<>();
    private Scope scope = Scope.NOTHING;
    private long lastBatch;
    private @Nullable SQLException refusal;

    ForeignKeys(WriterConnection writer) {
        this.writer = writer;
    }

    void register(Connection connection) throws SQLException {
        Function applies = new Function() {
            @Override
            protected void xFunc() throws SQLException {
                result(applies(value_int(0)) ? 1 : 0);
            }
        };
        Function batch = new Function() {
            @Override
            protected void xFunc() throws SQLException {
                result(batch(value_int(0)));
            }
        };
        Function.create(connection, ForeignKeyRule.APPLIES, applies, 1, 0);
        Function.create(connection, ForeignKeyRule.BATCH, batch, 1, 0);
    }

    int number(ForeignKeyRule rule) {
        return numbers.computeIfAbsent(rule, added -> {
            rules.add(new Compiled(added, added.missing("batch = ?"), added.resolution("IN", "batch = ?")));
            return rules.size() - 1;
        });
    }

    /** Returns false if no statement needs {@link #finishStatement}. */
    public boolean exist() {
        return !rules.isEmpty();
    }

    private boolean applies(int number) {
        return scope == Scope.ACTIONS_AND_CHECKS
                || (scope == Scope.ACTIONS && rules.get(number).rule().writes());
    }

    private long batch(int number) {
        ForeignKeyRule rule = rules.get(number).rule();
        Map<Integer, Long> open = rule.writes() ? actions : rule.isDeferred() ? deferred : checks;
        return open.computeIfAbsent(number, unused -> {
            usedTables.add(rule.batches());
            return ++lastBatch;
        });
    }

    public void beginTransaction() {
        endStatement();
        refusal = null;
        deferred.clear();
        usedTables.clear();
    }

    @Override
    public void beginStatement() {
        beginStatement(Scope.ACTIONS_AND_CHECKS);
    }

    public void beginStatement(Scope subjectTo) {
        scope = subjectTo;
    }

    @Override
    public void finishStatement() throws SQLException {
        if (!actions.isEmpty()) {
            PreparedStatements statements = writer.statements();
            long changes = Objects.requireNonNull(statements.number("SELECT changes()"));
            runActions();
            statements.update(SET_CHANGES, changes);
        }
        check(checks);
    }

    private void runActions() throws SQLException {
        for (int round = 0; !actions.isEmpty(); round++) {
            Map.Entry<Integer, Long> batch = actions.pollFirstEntry();
            Compiled action = rules.get(batch.getKey());
            if (round == MAX_ROUNDS) {
                throw violation("FOREIGN KEY constraint failed: the action of "
                        + action.rule().key().describe() + " does not end after " + MAX_ROUNDS
                        + " steps; delete the rows in parts, and look for a trigger that inserts them again");
            }
            if (writer.statements().exists(action.missing(), batch.getValue())) {
                writer.statements().update(action.resolution(), batch.getValue());
            }
        }
    }

    @Override
    public void endStatement() {
        scope = Scope.NOTHING;
        actions.clear();
        checks.clear();
    }

    @Override
    public void refuseCommit(SQLException cause) {
        refusal = cause;
    }

    @Override
    public PreparedStatements statements() {
        return writer.statements();
    }

    /**
     * Runs the deferred checks.
     *
     * @throws SQLException if the transaction breaks a foreign key; the caller rolls it back
     */
    public void finishTransaction() throws SQLException {
        if (refusal != null) {
            throw refusal;
        }
        check(deferred);
        for (String table : usedTables) {
            writer.statements().update("DELETE FROM " + table);
        }
    }

    private void check(Map<Integer, Long> batches) throws SQLException {
        PreparedStatements statements = writer.statements();
        for (Map.Entry<Integer, Long> batch : batches.entrySet()) {
            Compiled check = rules.get(batch.getKey());
            if (statements.exists(check.missing(), batch.getValue())
                    && statements.exists(check.resolution(), batch.getValue())) {
                throw violation(check.rule().refusal());
            }
        }
    }

    private static SQLException violation(String message) {
        return DB.newSQLException(SQLiteErrorCode.SQLITE_CONSTRAINT_FOREIGNKEY.code, message);
    }
}
