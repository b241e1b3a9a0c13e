package dev.corrosion.spring.autoconfigure.lifecycle;

import dev.corrosion.Statement;
import dev.corrosion.internal.DeclaredTables;
import dev.corrosion.internal.NodeFacts;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.OpenTransaction;
import dev.corrosion.internal.QueryReport;
import java.net.InetAddress;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** The internals of a {@link RestartableCorrosion} that are simply those of its present node. */
abstract class ForwardingInternals extends JoiningCorrosion {

    /** Returns the internals of the open node, or those without a node while it is closed. */
    abstract NodeInternals ofOpenNode();

    @Override
    public List<String> examineBackups(List<Path> backups) {
        return ofOpenNode().examineBackups(backups);
    }

    @Override
    public NodeFacts facts() {
        return ofOpenNode().facts();
    }

    @Override
    public DeclaredTables declaredTables() {
        return ofOpenNode().declaredTables();
    }

    @Override
    public void moveTo(InetAddress address) {
        ofOpenNode().moveTo(address);
    }

    @Override
    public CompletableFuture<Boolean> noMemberHasMissingVersions() {
        return ofOpenNode().noMemberHasMissingVersions();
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
    public void supervise(Runnable reopen, BooleanSupplier finishing) {
        ofOpenNode().supervise(reopen, finishing);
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
