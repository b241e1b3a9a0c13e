package dev.corrosion.spring;

import dev.corrosion.AcknowledgedWrite;
import dev.corrosion.Acknowledgement;
import dev.corrosion.ActorId;
import dev.corrosion.AwaitTimeoutException;
import dev.corrosion.Corrosion;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.OpenTransaction;
import dev.corrosion.internal.Texts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** Runs the calls of a template in Spring's transaction of the node's DataSource, and warns of those that cannot take part. */
final class TransactionParticipation {

    private static final Logger log = LoggerFactory.getLogger(CorrosionTemplate.class);

    private static final boolean HAS_JDBC = ClassUtils.isPresent(
            "org.springframework.jdbc.datasource.ConnectionHolder", TransactionParticipation.class.getClassLoader());

    private static final String SEPARATE =
            ", so it runs in a transaction of its own. To write several statements atomically,"
                    + " pass them to one execute(statements...)";

    private final Corrosion corrosion;
    private final NodeInternals node;
    private final Set<String> warned = ConcurrentHashMap.newKeySet();

    TransactionParticipation(Corrosion corrosion) {
        this.corrosion = corrosion;
        this.node = NodeInternals.of(corrosion);
    }

    /** Returns the open transaction of this thread. */
    @Nullable OpenTransaction current() {
        return HAS_JDBC ? SpringJdbc.current(node) : null;
    }

    /**
     * Returns the transaction for a call that is subscribed on a thread without one. If the transaction in which the call was
     * created holds the writer, the call joins it: otherwise each of them might wait for the other.
     */
    @Nullable OpenTransaction ofCreator(@Nullable OpenTransaction created, List<Statement> statements) {
        if (created == null || created.holdsWriter()) {
            return created;
        }
        created.markOutdated();
        warn(
                "was created in a transaction, but is subscribed after its end or on another thread, as when a"
                        + " @Transactional method returns the Mono or Flux" + SEPARATE
                        + ", or call block() on the thread of the method",
                statements);
        return null;
    }

    WriteResult write(@Nullable OpenTransaction transaction, Statement[] statements) {
        if (transaction != null && statements.length > 0) {
            WriteResult result = transaction.write(List.of(statements));
            if (result != null) {
                return result;
            }
            transaction.markOutdated();
            warn("writes, but its transaction is read-only or has ended" + SEPARATE, List.of(statements));
        }
        return corrosion.write(statements);
    }

    AcknowledgedWrite write(@Nullable OpenTransaction transaction, Acknowledgement wanted, Statement[] statements) {
        if (transaction == null) {
            return corrosion.write(wanted, statements);
        }
        transaction.commitEarly();
        WriteResult result = transaction.holdsWriter() ? transaction.write(List.of(statements)) : null;
        if (result != null) {
            warn(
                    "gets no acknowledgement, since other nodes receive its transaction only after the commit. Pass the"
                            + " Acknowledgement and all statements to one execute(statements...), outside the transaction",
                    List.of(statements));
            return new AcknowledgedWrite(result, false, List.of(), List.of());
        }
        transaction.markOutdated();
        warn("waits for an Acknowledgement, which needs a commit" + SEPARATE, List.of(statements));
        return corrosion.write(wanted, statements);
    }

    List<Row> query(@Nullable OpenTransaction transaction, Statement statement) {
        List<Row> rows = new ArrayList<>();
        return transaction != null && transaction.query(statement, rows::add) ? rows : corrosion.query(statement);
    }

    void await(@Nullable OpenTransaction transaction, ActorId actor, long version, Duration timeout) {
        if (transaction != null) {
            transaction.markOutdated();
            if (transaction.holdsWriter() && !hasArrived(actor, version)) {
                transaction.commitEarly(); // the node applies no version while the writer is held
            }
        }
        corrosion.await(actor, version, timeout);
    }

    private boolean hasArrived(ActorId actor, long version) {
        try {
            corrosion.await(actor, version, Duration.ZERO);
            return true;
        } catch (AwaitTimeoutException e) {
            return false;
        }
    }

    private void warn(String problem, List<Statement> statements) {
        if (!statements.isEmpty() && warned.add(problem)) {
            log.warn(
                    "A call of CorrosionTemplate {}. Further such calls are not logged. Statement: {}",
                    problem,
                    Texts.oneLine(Texts.shortened(statements.get(0).sql(), 1000)));
        }
    }

    /** Loaded only with spring-jdbc. */
    private static final class SpringJdbc {

        static @Nullable OpenTransaction current(NodeInternals node) {
            if (!TransactionSynchronizationManager.isActualTransactionActive()) {
                return null;
            }
            for (Map.Entry<Object, Object> bound :
                    TransactionSynchronizationManager.getResourceMap().entrySet()) {
                if (bound.getKey() instanceof DataSource source
                        && bound.getValue() instanceof ConnectionHolder holder
                        && holder.getConnectionHandle() != null) {
                    OpenTransaction transaction = node.transaction(source, holder::getConnection);
                    if (transaction != null) {
                        if (holder.hasTimeout()) {
                            holder.getTimeToLiveInMillis(); // throws after the deadline, and forces a rollback
                        }
                        return transaction;
                    }
                }
            }
            return null;
        }
    }
}
