package dev.corrosion.internal;

import dev.corrosion.AcknowledgedWrite;
import dev.corrosion.Acknowledgement;
import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.DataSourceOptions;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.WriteResult;
import java.net.InetAddress;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * What the other modules use of a node beyond {@link Corrosion}. A node in this process and Spring's bean for it implement it. The
 * client of an agent and any other implementation, such as a mock, have a {@link WithoutLocalNode}.
 */
public interface NodeInternals extends PositionSupport {

    /** A public class that keeps these methods out of its API. */
    interface Provider {
        NodeInternals internals();
    }

    static NodeInternals of(Corrosion node) {
        if (node instanceof NodeInternals internals) {
            return internals;
        }
        return node instanceof Provider provider ? provider.internals() : new WithoutLocalNode(node);
    }

    /** Returns whether the node runs in this process. */
    boolean isLocal();

    /** Returns the connection to the agent, if the node is that of an agent. */
    Optional<AgentSession> agent();

    List<Row> query(CallOrigin origin, Statement statement);

    void forEachRow(CallOrigin origin, Statement statement, Consumer<Row> action);

    Flux<List<Row>> live(CallOrigin origin, Statement statement);

    Flux<SubscriptionEvent> subscribe(CallOrigin origin, Statement statement, SubscriptionOptions options);

    WriteResult write(CallOrigin origin, Statement... statements);

    AcknowledgedWrite write(CallOrigin origin, Acknowledgement wanted, Statement... statements);

    /** Adds all rows of a query of the application. */
    void spool(Statement statement, SpooledRows rows);

    /** Does not read the disk or wait for the node's data. */
    List<Row> memberRows(MemberQuery query);

    /** Emits {@link #memberRows} now and after every change. */
    Flux<List<Row>> liveMemberRows(MemberQuery query);

    /** Returns a DataSource that the application does not get, and that therefore needs no {@link TransactionHook}. */
    DataSource serverDataSource(DataSourceOptions options);

    /**
     * Submits a transaction without a thread that waits for it. What {@link Corrosion#write(Statement...)} throws is thrown here
     * or fails the future.
     *
     * @return completes after the commit. Dependent stages run on threads of the database and must not block.
     *     Null if this node can only write by blocking; nothing was submitted then
     */
    @Nullable CompletableFuture<WriteResult> submit(CallOrigin origin, List<Statement> statements);

    /**
     * Returns the open transaction of a connection; null if it has none, or belongs to another database.
     *
     * @param connection called only if the source is this node's, or wraps it
     */
    @Nullable OpenTransaction transaction(DataSource source, Supplier<Connection> connection);

    /** Returns whether the {@link Caller} has begun a transaction that may write, even one that Spring has suspended. */
    boolean callerHasTransaction();

    /** Returns whether the transaction would pass others that wait for the writer. Does not block or fail. */
    boolean hasPriority(List<Statement> statements);

    /**
     * Hands over, tells the other members that this node has left, and returns whether it did. That needs no write, so it also works on a full
     * disk. The node still answers queries, but cannot join again. The node of an application leaves only while the context that
     * owns it is being closed. If the disk does not answer, it leaves at once, and hands over when it is closed.
     */
    boolean leaveCluster();

    /**
     * Runs work that would hold up a stop, possibly on another thread, and waits for it as long as the disk answers. An application
     * that may start again gives up only on a {@link DiskWait#WRITE}, since other work must not overtake its next start.
     *
     * @return the reason for giving up, if any. Work that has begun goes on in the background
     */
    Optional<CorrosionException> unlessDiskStalls(DiskWait wait, Runnable work);

    /** Sets the longest wait of a stop until another member has all transactions. With zero, the node neither waits nor warns. */
    void limitHandOver(Duration limit);

    /**
     * Hands over for an application that is about to close the node, and needs the result before. Blocks.
     *
     * @return false if the node has warned that its transactions may be lost
     */
    boolean handOverBeforeClose();

    /** Returns whether the last hand-over has ended with a warning. Also answers when the node is closed, and does not block. */
    default boolean hasHandOverFailed() {
        return false;
    }

    /**
     * Shows among the node's warnings, until the next call, those of these backups from which its data does not descend. Blocks.
     *
     * @param backups the newest first
     * @return the warnings
     */
    List<String> examineBackups(List<Path> backups);

    /** Does not block. */
    NodeFacts facts();

    /** Blocks, and fails without an open node in this process. */
    DeclaredTables declaredTables();

    /** Lets the node of a named database advertise the address to which the global node has moved. Does not block. */
    void moveTo(InetAddress address);

    /** Declares that the cluster belongs to a test. */
    void markDisposable();

    /**
     * Asks all present members for the versions that this node knows to be missing. Does not block.
     *
     * @return completes with true if each has answered, and none has any of them
     */
    CompletableFuture<Boolean> noMemberHasMissingVersions();

    /**
     * Shows a past failure among the node's warnings for a day, or until the node is closed. Does not block or log.
     *
     * @param subject one of a fixed set; a later incident with the same subject replaces this one
     * @param text what has happened and what to do
     */
    void reportIncident(String subject, String text);

    /**
     * Promises to close and open the node when it needs a new actor ID, because a copy of its database has the same ID or its files
     * are damaged. Until then the node keeps accepting writes, which it would otherwise refuse.
     *
     * @param reopen called at most once for each cause, also if the need arose earlier, and must not block. Not called if the
     *     configuration names the actor ID
     * @param finishing whether the application has begun to stop, and only finishes its work. Members that stop too stay for the
     *     writes of that work. Called on the event loop, and must not block
     */
    void supervise(Runnable reopen, BooleanSupplier finishing);

    /**
     * Returns whether the node must be reopened before it lets SQL through, because its database is an older copy. A restarted node
     * that requires the data knows that with the first answer of a member, or within some seconds. Completes on a thread of the node.
     */
    CompletableFuture<Boolean> mustReopenFirst();

    /** Returns the failure of a thread after which the node must be closed and opened again. Does not block. */
    Optional<Throwable> threadFailure();

    /** Serves the reader for as long as the result has a subscriber. The result emits nothing. */
    Flux<Void> followPeers(PeerRowsReader reader);

    /** Returns the subscribed queries by their texts, the costliest first; null if they are in another process. */
    @Nullable List<QueryReport> subscribedQueries();
}
