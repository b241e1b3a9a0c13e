package dev.corrosion.internal;

import dev.corrosion.AcknowledgedWrite;
import dev.corrosion.Acknowledgement;
import dev.corrosion.ActorId;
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
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/** The internals where no node runs in this process: SQL goes through the public methods, and there is nothing to watch or stop. */
public class WithoutLocalNode implements NodeInternals {

    private final Corrosion corrosion;

    public WithoutLocalNode(Corrosion corrosion) {
        this.corrosion = corrosion;
    }

    @Override
    public boolean isLocal() {
        return false;
    }

    @Override
    public Optional<AgentSession> agent() {
        return Optional.empty();
    }

    @Override
    public List<Row> query(CallOrigin origin, Statement statement) {
        return corrosion.query(statement);
    }

    @Override
    public void forEachRow(CallOrigin origin, Statement statement, Consumer<Row> action) {
        corrosion.forEachRow(statement, action);
    }

    @Override
    public Flux<List<Row>> live(CallOrigin origin, Statement statement) {
        return corrosion.live(statement);
    }

    @Override
    public Flux<SubscriptionEvent> subscribe(CallOrigin origin, Statement statement, SubscriptionOptions options) {
        return corrosion.subscribe(statement, options);
    }

    @Override
    public WriteResult write(CallOrigin origin, Statement... statements) {
        return corrosion.write(statements);
    }

    @Override
    public AcknowledgedWrite write(CallOrigin origin, Acknowledgement wanted, Statement... statements) {
        return corrosion.write(wanted, statements);
    }

    @Override
    public void spool(Statement statement, SpooledRows rows) {
        corrosion.forEachRow(statement, rows::add);
    }

    @Override
    public List<Row> memberRows(MemberQuery query) {
        return query(CallOrigin.MODULE, query.statement());
    }

    @Override
    public Flux<List<Row>> liveMemberRows(MemberQuery query) {
        return live(CallOrigin.MODULE, query.statement());
    }

    @Override
    public DataSource serverDataSource(DataSourceOptions options) {
        return corrosion.dataSource(options);
    }

    @Override
    public void observe(Observer observer) {}

    @Override
    public CompletableFuture<Void> awaited(ActorId actor, long version, Duration timeout) {
        return CompletableFuture.runAsync(() -> corrosion.await(actor, version, timeout), Pool.elastic()::schedule);
    }

    @Override
    public CompletableFuture<Map<ActorId, Long>> unapplied() {
        return CompletableFuture.completedFuture(Map.of());
    }

    @Override
    public @Nullable CompletableFuture<WriteResult> submit(CallOrigin origin, List<Statement> statements) {
        return null;
    }

    @Override
    public @Nullable OpenTransaction transaction(DataSource source, Supplier<Connection> connection) {
        return null;
    }

    @Override
    public boolean callerHasTransaction() {
        return false;
    }

    @Override
    public boolean hasPriority(List<Statement> statements) {
        return false;
    }

    @Override
    public boolean leaveCluster() {
        return false;
    }

    @Override
    public Optional<CorrosionException> unlessDiskStalls(DiskWait wait, Runnable work) {
        work.run();
        return Optional.empty();
    }

    @Override
    public void limitHandOver(Duration limit) {}

    @Override
    public boolean handOverBeforeClose() {
        return true;
    }

    @Override
    public List<String> examineBackups(List<Path> backups) {
        return List.of();
    }

    @Override
    public NodeFacts facts() {
        return new NodeFacts(Optional.empty(), /* mayStopLast= */ true, false, false, false, false, false);
    }

    @Override
    public DeclaredTables declaredTables() {
        throw new CorrosionException("No node is open in this process");
    }

    @Override
    public void moveTo(InetAddress address) {}

    @Override
    public void markDisposable() {}

    @Override
    public CompletableFuture<Boolean> noMemberHasMissingVersions() {
        return CompletableFuture.completedFuture(false);
    }

    @Override
    public void reportIncident(String subject, String text) {}

    @Override
    public void supervise(Runnable reopen, BooleanSupplier finishing) {}

    @Override
    public CompletableFuture<Boolean> mustReopenFirst() {
        return CompletableFuture.completedFuture(false);
    }

    @Override
    public Optional<Throwable> threadFailure() {
        return Optional.empty();
    }

    @Override
    public Flux<Void> followPeers(PeerRowsReader reader) {
        return Flux.never();
    }

    @Override
    public @Nullable List<QueryReport> subscribedQueries() {
        return null;
    }
}
