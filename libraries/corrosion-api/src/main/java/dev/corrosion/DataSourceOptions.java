package dev.corrosion;

import java.time.Duration;

/**
 * Timeouts of a {@link javax.sql.DataSource} of the node, in real time.
 *
 * @param idleTimeout how long a transaction or an open result may be unused before it frees the writer for others.
 *     The transaction is suspended, or rolled back if it cannot be replayed, and the result is closed.
 *     With a longer timeout, a caller that forgets to commit blocks all writes, including
 *     those received from other nodes, for longer
 * @param transactionTimeout total duration of a writing transaction, whether busy or idle; a running statement is
 *     interrupted
 * @param waitTimeout how long a caller waits for the writer, a reader or a connection. It should exceed the idle
 *     timeout, so that a forgotten transaction delays others without failing them
 * @param urgentIdleTimeout replaces a longer idle timeout of a writing transaction while a change of the service catalogue
 *     waits for the writer. By default there is none
 */
public record DataSourceOptions(
        Duration idleTimeout, Duration transactionTimeout, Duration waitTimeout, Duration urgentIdleTimeout) {

    /** Longest supported timeout; more could overflow in nanoseconds. */
    private static final Duration MAX = Duration.ofDays(10_000);

    private static final DataSourceOptions DEFAULTS =
            new DataSourceOptions(Duration.ofSeconds(30), Duration.ofMinutes(5), Duration.ofSeconds(60));

    public DataSourceOptions {
        idleTimeout = requirePositive("corrosion.datasource.idle-timeout", idleTimeout);
        transactionTimeout = requirePositive("corrosion.datasource.transaction-timeout", transactionTimeout);
        waitTimeout = requirePositive("corrosion.datasource.wait-timeout", waitTimeout);
        urgentIdleTimeout = requirePositive("the urgent idle timeout", urgentIdleTimeout);
    }

    /** Creates options with which transactions do not give way to the service catalogue. */
    public DataSourceOptions(Duration idleTimeout, Duration transactionTimeout, Duration waitTimeout) {
        this(idleTimeout, transactionTimeout, waitTimeout, MAX);
    }

    /** Returns the defaults: idle 30 s, transaction 5 min, wait 60 s. */
    public static DataSourceOptions defaults() {
        return DEFAULTS;
    }

    public DataSourceOptions withIdleTimeout(Duration timeout) {
        return new DataSourceOptions(timeout, transactionTimeout, waitTimeout, urgentIdleTimeout);
    }

    public DataSourceOptions withTransactionTimeout(Duration timeout) {
        return new DataSourceOptions(idleTimeout, timeout, waitTimeout, urgentIdleTimeout);
    }

    public DataSourceOptions withWaitTimeout(Duration timeout) {
        return new DataSourceOptions(idleTimeout, transactionTimeout, timeout, urgentIdleTimeout);
    }

    public DataSourceOptions withUrgentIdleTimeout(Duration timeout) {
        return new DataSourceOptions(idleTimeout, transactionTimeout, waitTimeout, timeout);
    }

    private static Duration requirePositive(String name, Duration timeout) {
        new OptionCheck("")
                .require(timeout.compareTo(Duration.ZERO) > 0, name, timeout, "must be positive, not " + timeout);
        return timeout.compareTo(MAX) > 0 ? MAX : timeout;
    }
}
