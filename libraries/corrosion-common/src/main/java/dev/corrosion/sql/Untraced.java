package dev.corrosion.sql;

import dev.corrosion.AcknowledgedWrite;
import dev.corrosion.Acknowledgement;
import dev.corrosion.Corrosion;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import reactor.core.publisher.Flux;

/**
 * Hides the SQL of Corrosion's modules from tracing agents, which would begin a trace for each statement outside a request. The modules
 * use the same interface of a node as an application, whose statements must stay visible, so the modules mark their calls.
 *
 * <p>The client of an agent reads the mark too, when a call is made or a stream is created: only the application waits for lost writes.
 */
public final class Untraced {

    /** A connection that can prepare statements without the JDBC method that agents observe. */
    public interface Preparer {

        /** Agents also observe each other method of a connection whose name begins with "prepare". */
        PreparedStatement untracedStatement(String sql) throws SQLException;
    }

    /** A call of a node or of its {@code DataSource}. */
    public interface Call<T, E extends Exception> {
        T run() throws E;
    }

    /** Unlike a ThreadLocal, this leaves nothing on the threads of a servlet container. */
    private static final Set<Thread> MARKED = ConcurrentHashMap.newKeySet();

    private Untraced() {}

    public static List<Row> query(Corrosion corrosion, Statement statement) {
        return call(() -> corrosion.query(statement));
    }

    public static Flux<List<Row>> live(Corrosion corrosion, Statement statement) {
        return call(() -> corrosion.live(statement));
    }

    public static WriteResult write(Corrosion corrosion, Statement... statements) {
        return call(() -> corrosion.write(statements));
    }

    public static AcknowledgedWrite write(Corrosion corrosion, Acknowledgement wanted, Statement... statements) {
        return call(() -> corrosion.write(wanted, statements));
    }

    public static void forEachRow(Corrosion corrosion, Statement statement, Consumer<Row> action) {
        call(() -> {
            corrosion.forEachRow(statement, action);
            return true;
        });
    }

    /** Hides the statements that the call gives to a node on this thread. The call must run no code of the application. */
    public static <T, E extends Exception> T call(Call<T, E> call) throws E {
        Thread thread = Thread.currentThread();
        boolean outermost = !MARKED.contains(thread);
        try {
            MARKED.add(thread);
            return call.run();
        } finally {
            if (outermost) {
                MARKED.remove(thread);
            }
        }
    }

    /** Returns whether this thread is outside {@link #call}, so that its statements are those of the application. */
    public static boolean isApplication() {
        return !MARKED.contains(Thread.currentThread());
    }
}
