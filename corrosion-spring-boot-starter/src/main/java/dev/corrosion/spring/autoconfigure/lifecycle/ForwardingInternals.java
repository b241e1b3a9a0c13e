package dev.corrosion.spring.autoconfigure.lifecycle;

import dev.corrosion.AcknowledgedWrite;
import dev.corrosion.Acknowledgement;
import dev.corrosion.ActorId;
import dev.corrosion.Backup;
import dev.corrosion.BackupProgress;
import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.DataSourceOptions;
import dev.corrosion.Member;
import dev.corrosion.NodeStatus;
import dev.corrosion.Operations;
import dev.corrosion.Row;
import dev.corrosion.SchemaPlan;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.SubscriptionPlan;
import dev.corrosion.SyncState;
import dev.corrosion.TableUpdate;
import dev.corrosion.WriteResult;
import dev.corrosion.client.ContinuedSubscription;
import dev.corrosion.internal.AgentSession;
import dev.corrosion.internal.CallOrigin;
import dev.corrosion.internal.DiskWait;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.OpenTransaction;
import dev.corrosion.internal.PeerRowsReader;
import dev.corrosion.internal.Pool;
import dev.corrosion.internal.QueryReport;
import dev.corrosion.internal.SpooledRows;
import dev.corrosion.internal.TransactionHook;
import dev.corrosion.internal.WithoutLocalNode;
import dev.corrosion.spring.LiveStreams;
import dev.corrosion.spring.transaction.BoundTransaction;
import dev.corrosion.spring.internal.ConcurrencyFailures;
import dev.corrosion.spring.internal.SubscriberErrors;
import java.net.InetAddress;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.SmartLifecycle;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The internals of a {@link RestartableCorrosion} that are simply those of its present node. */
abstract class ForwardingInternals implements NodeInternals {

    /** Returns the internals of the open node, or those without a node while it is closed. */
    abstract NodeInternals ofOpenNode();

    @Override
    public List<String> examineBackups(List<Path> backups) {
        return ofOpenNode().examineBackups(backups);
    }

    @Override
    public boolean hasDiskFailure() {
        return ofOpenNode().hasDiskFailure();
    }

    @Override
    public boolean hasDamagedRows() {
        return ofOpenNode().hasDamagedRows();
    }

    @Override
    public Optional<InetAddress> advertisedHost() {
        return ofOpenNode().advertisedHost();
    }

    @Override
    public void moveTo(InetAddress address) {
        ofOpenNode().moveTo(address);
    }

    @Override
    public boolean requiresData() {
        return ofOpenNode().requiresData();
    }

    @Override
    public boolean isOnlySeed() {
        return ofOpenNode().isOnlySeed();
    }

    @Override
    public CompletableFuture<Boolean> noMemberHasMissingVersions() {
        return ofOpenNode().noMemberHasMissingVersions();
    }

    @Override
    public boolean mayStopLast() {
        return ofOpenNode().mayStopLast();
    }

    @Override
    public void reportIncident(String subject, String text) {
        ofOpenNode().reportIncident(subject, text);
    }

    @Override
    public CompletableFuture<Boolean> mustReopenFirst() {
        return ofOpenNode().mustReopenFirst();
    }

    @Override
    public void whenRenewalIsDue(Runnable reopen) {
        ofOpenNode().whenRenewalIsDue(reopen);
    }

    @Override
    public void finishesWhen(BooleanSupplier finishing) {
        ofOpenNode().finishesWhen(finishing);
    }

    @Override
    public void limitHandOver(Duration limit) {
        ofOpenNode().limitHandOver(limit);
    }

    @Override
    public void markDisposable() {
        ofOpenNode().markDisposable();
    }

    @Override
    public boolean isLocal() {
        return true;
    }

    @Override
    public Optional<AgentSession> agent() {
        return Optional.empty();
    }

    @Override
    public @Nullable OpenTransaction transaction(DataSource source, Supplier<Connection> connection) {
        return ofOpenNode().transaction(source, connection);
    }

    @Override
    public boolean callerHasTransaction() {
        return ofOpenNode().callerHasTransaction();
    }

    @Override
    public @Nullable List<QueryReport> subscribedQueries() {
        return ofOpenNode().subscribedQueries();
    }

    @Override
    public boolean hasPriority(List<Statement> statements) {
        return ofOpenNode().hasPriority(statements);
    }
}
