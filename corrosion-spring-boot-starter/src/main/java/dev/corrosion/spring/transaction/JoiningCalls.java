package dev.corrosion.spring.transaction;

import dev.corrosion.AcknowledgedWrite;
import dev.corrosion.Acknowledgement;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import dev.corrosion.internal.CallOrigin;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.SpooledRows;
import dev.corrosion.spring.internal.ConcurrencyFailures;
import dev.corrosion.spring.transaction.TransactionParticipation.Joined;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The rules by which a blocking call of the application takes part in a transaction, for the template and the bean {@code Corrosion}.
 * Each method takes the transaction of its caller, or null.
 */
public final class JoiningCalls {

    private static final long HEAP = Runtime.getRuntime().maxMemory();

    /** Shared by all nodes, like the heap. Without a disk, a result may be as large as one of {@code Corrosion.query}. */
    public static final SpooledRows.Room ROOM = new SpooledRows.Room(HEAP / 8, HEAP / 2, Long.MAX_VALUE);

    private final NodeInternals node;

    public JoiningCalls(NodeInternals node) {
        this.node = node;
    }

    /** Returns the open transaction of this thread. */
    public @Nullable Joined current() {
        return Joined.of(BoundTransaction.current(node));
    }

    public WriteResult write(@Nullable Joined joined, Statement[] statements) {
        return joined != null && statements.length > 0 && BoundTransaction.takesWrite(joined.transaction())
                ? joined.write(statements)
                : separately(joined, () -> node.write(CallOrigin.APPLICATION, statements));
    }

    public AcknowledgedWrite write(@Nullable Joined joined, Acknowledgement wanted, Statement[] statements) {
        if (joined != null) {
            BoundTransaction.requireAcknowledgeable(joined.transaction());
        }
        return separately(joined, () -> node.write(CallOrigin.APPLICATION, wanted, statements));
    }

    public List<Row> query(@Nullable Joined joined, Statement statement) {
        if (joined == null || joined.transaction().isOutdated()) {
            return node.query(CallOrigin.APPLICATION, statement);
        }
        List<Row> rows = new ArrayList<>();
        joined.query(statement, rows::add);
        return rows;
    }

    /** Adds all rows of a query, and returns them. */
    public SpooledRows spool(@Nullable Joined joined, Statement statement, SpooledRows rows) {
        if (joined == null || joined.transaction().isOutdated()) {
            node.spool(statement, rows);
        } else {
            joined.query(statement, rows::add);
        }
        return rows;
    }

    public void forEachRow(@Nullable Joined joined, Statement statement, Consumer<Row> action) {
        if (joined == null) {
            node.forEachRow(CallOrigin.APPLICATION, statement, action);
            return;
        }
        // The query ends first, since the action may use the same connection.
        try (SpooledRows rows = new SpooledRows(ROOM)) {
            spool(joined, statement, rows);
            for (List<Row> part = rows.next(); !part.isEmpty(); part = rows.next()) {
                part.forEach(action);
            }
        }
    }

    /** Runs a call that does not join the transaction, whose later queries must see the effect. */
    public static <T> T separately(@Nullable Joined joined, Supplier<T> call) {
        if (joined != null) {
            joined.requireTime();
            joined.transaction().markOutdated();
        }
        return ConcurrencyFailures.translated(call);
    }
}
