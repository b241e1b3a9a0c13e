package dev.corrosion.spring.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;

import dev.corrosion.Statement;
import dev.corrosion.internal.CallOrigin;
import dev.corrosion.internal.NodeInternals;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.dao.ConcurrencyFailureException;

/** At the idle timeout, a waiting write fails if it needs the uncommitted rows of the transaction. */
@Tag("medium")
@NullUnmarked
class DependentWriteTests extends TransactionFixture {

    private static final String REFUSAL = "needs uncommitted rows";

    private final List<CompletableFuture<?>> writes = new ArrayList<>();

    @BeforeEach
    void shortenTheIdleTimeout() {
        endDeadlocksAfter(Duration.ofMillis(500));
    }

    /** Keeps the transaction from timing out before the writes wait. */
    private void awaitWaiting(int count) {
        await().pollInSameThread().until(() -> {
            jdbc.sql("SELECT 1").query().singleValue();
            return waitingWrites() >= count;
        });
    }

    private void submit(Statement... statements) {
        writes.add(NodeInternals.of(node).submit(CallOrigin.APPLICATION, List.of(statements)));
    }

    @Test
    void writesOfTheTemplateAndOfJdbcFailAndStoreNothing() {
        committed(() -> {
            insert("a").block();
            writes.add(inThread(() -> template.execute(row("b", 0), set("a", 1)).block()));
            writes.add(inThread(jdbc.sql("UPDATE t SET n = 2")::update));
            awaitWaiting(2);
            assertThat(writes).allSatisfy(write -> assertThatThrownBy(write::join)
                    .hasCauseInstanceOf(ConcurrencyFailureException.class)
                    .hasMessageContaining(REFUSAL));
        });
        insert("c").block();

        assertThat(ids()).isEqualTo("ac");
        assertThat(n("a")).isZero();
    }

    @Test
    void eachWriteOfAThreadIsTriedAgainstInnerAndOuterTransactions() {
        committed(() -> {
            insert("a").block();
            within(PROPAGATION_REQUIRES_NEW, () -> {
                insert("b").block();
                onOtherThread(() -> {
                    submit(Statement.of("INSERT OR ROLLBACK INTO t VALUES ('x', -1)"));
                    submit(set("a", 1));
                    submit(set("b", 1));
                    submit(row("c", 0), set("absent", 1));
                });
                writes.get(3).join();
            });
        });

        assertThat(writes.subList(1, 3))
                .allSatisfy(write -> assertThatThrownBy(write::join).hasMessageContaining(REFUSAL));
        assertThat(ids()).isEqualTo("abc");
        assertThat(n("a") + n("b")).isZero();
    }
}
