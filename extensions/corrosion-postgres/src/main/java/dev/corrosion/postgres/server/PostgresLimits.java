package dev.corrosion.postgres.server;

import java.time.Duration;

/**
 * Limits of connections and statements.
 *
 * @param connections maximum number of connections
 * @param messageBytes maximum size of a message of an authenticated client, such as a statement with its parameters
 * @param statements maximum number of prepared statements of a connection
 * @param startupTimeout maximum time for TLS, authentication and all else before the first statement
 * @param statementTimeout maximum duration of a statement, which clients can shorten by SET statement_timeout
 * @param idleTimeout time without a statement after which a transaction that has written is rolled back, and an unread result closed
 */
public record PostgresLimits(
        int connections,
        int messageBytes,
        int statements,
        Duration startupTimeout,
        Duration statementTimeout,
        Duration idleTimeout) {

    public static final PostgresLimits DEFAULT = new PostgresLimits(
            100, 8 << 20, 1000, Duration.ofSeconds(10), Duration.ofSeconds(60), Duration.ofSeconds(30));

    /** The application needs the node's other JDBC connections. */
    private static final int MAX_CONNECTIONS = 200;

    /** Minimum for {@link #messageBytes}, which leaves room for the queries that drivers send by themselves. */
    private static final int MIN_MESSAGE_BYTES = 16 << 10;

    public PostgresLimits {
        if (connections <= 0 || connections > MAX_CONNECTIONS) {
            throw new IllegalArgumentException("max-connections must be from 1 to " + MAX_CONNECTIONS + ", not "
                    + connections + ": each needs one of the node's 256 JDBC connections");
        }
        if (statements <= 0) {
            throw new IllegalArgumentException("max-statements must be positive");
        }
        if (messageBytes < MIN_MESSAGE_BYTES) {
            throw new IllegalArgumentException("max-message-size must be at least 16KB, not " + messageBytes
                    + " bytes; a number without a unit is bytes: write 8MB");
        }
        if (startupTimeout.toMillis() <= 0 || statementTimeout.toMillis() <= 0 || idleTimeout.toMillis() <= 0) {
            throw new IllegalArgumentException("timeouts must be positive");
        }
    }
}
