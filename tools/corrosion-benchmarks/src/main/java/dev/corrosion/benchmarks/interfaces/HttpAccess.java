package dev.corrosion.benchmarks.interfaces;

import dev.corrosion.benchmarks.support.HttpConnection;
import java.io.IOException;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.springframework.util.StringUtils;

/** The HTTP API, with a client that does not parse the JSON. Each live query needs a connection of its own. */
record HttpAccess(HttpConnection connection, int port) implements Access {

    private static final String ROW = "{\"row\":";

    @Override
    public int read(long id) throws IOException {
        return query(statement(BY_KEY, id));
    }

    @Override
    public int page(long from) throws IOException {
        return query(statement(PAGE, from));
    }

    @Override
    public void write(double price, long... ids) throws IOException {
        connection.post(
                "/v1/transactions",
                Arrays.stream(ids)
                        .mapToObj(id -> statement(UPDATE, price, id))
                        .collect(Collectors.joining(",", "[", "]")));
        connection.receive();
    }

    @Override
    public int firstResult(long shelf, long unused) throws IOException {
        try (HttpConnection stream = new HttpConnection(port)) {
            return StringUtils.countOccurrencesOf(subscribe(stream, shelf, unused), ROW);
        }
    }

    @Override
    public Watch watch(long shelf) throws IOException {
        HttpConnection stream = new HttpConnection(port);
        subscribe(stream, shelf, -1);
        return new Watch() {
            @Override
            public void awaitChange() throws IOException {
                stream.receiveUntil("{\"change\":");
            }

            @Override
            public void stop() throws IOException {
                stream.close();
            }
        };
    }

    private static String subscribe(HttpConnection stream, long shelf, long unused) throws IOException {
        stream.resetOnClose();
        stream.post("/v1/subscriptions", statement(SHELF, shelf, unused));
        return stream.receiveUntil("{\"eoq\":");
    }

    private int query(String statement) throws IOException {
        connection.post("/v1/queries", statement);
        return StringUtils.countOccurrencesOf(connection.receive().body(), ROW);
    }

    private static String statement(String sql, Object... parameters) {
        return "[\"" + sql + "\"," + Arrays.toString(parameters) + "]";
    }
}
