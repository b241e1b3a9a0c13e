package dev.corrosion.node.lookups;

import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.node.runtime.Host;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.message.Message;
import dev.corrosion.protocol.sync.LookupMessage;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.sqlite.NativeLibrary;
import dev.corrosion.transport.ExchangeHandler;
import dev.corrosion.transport.Peer;
import dev.corrosion.transport.Transport;
import java.net.InetSocketAddress;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConfig;

/** Reads a small table from the first member that sends it, without joining the cluster. For one use. */
public final class RemoteTable {

    private static final Duration RETRY = Duration.ofMillis(250);

    private final Host host;
    private final Transport transport;
    private final String table;
    private final Predicate<Peer> isTrusted;
    private final CompletableFuture<List<LookupMessage.Rows>> received = new CompletableFuture<>();
    private final Set<InetSocketAddress> asking = ConcurrentHashMap.newKeySet();
    private final Set<InetSocketAddress> refusing = ConcurrentHashMap.newKeySet();

    /** The only answer that is kept in memory. */
    private final AtomicReference<@Nullable Answer> chosen = new AtomicReference<>();

    /**
     * Creates a reader.
     *
     * @param transport has been started
     */
    public RemoteTable(Host host, Transport transport, String table, Predicate<Peer> isTrusted) {
        this.host = host;
        this.transport = transport;
        this.table = table;
        this.isTrusted = isTrusted;
    }

    /**
     * Runs a query on a copy in memory, whose columns have no types.
     *
     * @return no rows if the member lacks the table; empty if no member has sent it in time
     */
    public Optional<List<Row>> query(Statement query, List<InetSocketAddress> addresses, Duration patience) {
        Instant deadline = host.clock().instant().plus(patience);
        while (!received.isDone()
                && !refusing.containsAll(addresses)
                && host.clock().instant().isBefore(deadline)
                && !Thread.currentThread().isInterrupted()) {
            for (InetSocketAddress address : addresses) {
                if (!refusing.contains(address) && asking.add(address)) {
                    transport.exchange(address, Wire.payload(LookupMessage.Request.once(table)), new Answer(address));
                }
            }
            host.await(received, RETRY);
        }
        return Optional.ofNullable(received.getNow(null))
                .map(frames -> frames.isEmpty() ? List.of() : query(query, frames));
    }

    private List<Row> query(Statement query, List<LookupMessage.Rows> frames) {
        List<String> columns = frames.get(0).columns();
        TableSql copy = new TableSql(0, table, columns, columns);
        try (Connection memory = NativeLibrary.connect(new SQLiteConfig(), ":memory:")) {
            PlainSql.execute(memory, copy.create());
            for (LookupMessage.Rows frame : frames) {
                for (List<@Nullable Object> row : frame.written()) {
                    PlainSql.update(memory, copy.replace(), row.toArray());
                }
            }
            return PlainSql.list(
                    memory, query.sql(), PlainSql::row, query.parameters().toArray());
        } catch (SQLException e) {
            throw new CorrosionException("failed to read the table " + table + " of a member: " + e.getMessage(), e);
        }
    }

    private final class Answer implements ExchangeHandler {

        private final InetSocketAddress address;
        private final List<LookupMessage.Rows> frames = new ArrayList<>();

        Answer(InetSocketAddress address) {
            this.address = address;
        }

        @Override
        public void onPeer(Peer peer) {
            if (!isTrusted.test(peer)) {
                refusing.add(address);
            }
        }

        @Override
        public CompletionStage<?> onFrame(byte[] frame) {
            if (refusing.contains(address) || !(chosen.compareAndSet(null, this) || equals(chosen.get()))) {
                return CompletableFuture.failedFuture(new CorrosionException("the answer is not needed"));
            }
            Message message = Wire.decode(frame);
            if (message instanceof LookupMessage.Rows rows) {
                frames.add(rows);
            } else if (message instanceof LookupMessage.End) {
                received.complete(List.copyOf(frames));
            }
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public void onEnd() {
            refusing.add(address);
            chosen.compareAndSet(this, null);
        }

        @Override
        public void onFailure(Throwable cause) {
            chosen.compareAndSet(this, null);
            asking.remove(address);
        }
    }
}
