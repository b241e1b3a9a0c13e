package dev.corrosion.spring.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NOT_SUPPORTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;

import dev.corrosion.Acknowledgement;
import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.WriteException;
import dev.corrosion.WriteResult;
import dev.corrosion.internal.ModuleSql;
import dev.corrosion.spring.CorrosionTemplate;
import java.time.Duration;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Writes that look like a part of a transaction, and would outlive its rollback. */
@NullUnmarked
class HalfTransactionTests extends TransactionFixture {

    private static final Acknowledgement BRIEFLY = Acknowledgement.byNodes(1).within(Duration.ofMillis(1));

    private static void assertAcknowledgementRefused(ThrowingCallable write) {
        assertThatThrownBy(write)
                .isInstanceOf(WriteException.class)
                .hasMessageContainingAll("with an Acknowledgement", "nothing was written", "after the commit");
    }

    private static void assertEscapeRefused(ThrowingCallable write) {
        assertThatThrownBy(write)
                .isInstanceOf(WriteException.class)
                .hasMessageContainingAll("created in a transaction", "nothing was written", "block()", "INSERT INTO t");
    }

    private static void assertReadOnlyRefused(ThrowingCallable write) {
        assertThatThrownBy(write)
                .isInstanceOf(WriteException.class)
                .hasMessageContainingAll("read-only transaction", "nothing was written", "readOnly = true");
    }

    @Test
    void refusesAnAcknowledgedWriteAndLetsTheTransactionGoOn() {
        Mono<?> createdBefore = template.execute(BRIEFLY, row("x", 0));
        committed(() -> {
            assertAcknowledgementRefused(template.execute(BRIEFLY, row("y", 0))::block);
            insert("a").block();
            assertAcknowledgementRefused(createdBefore::block);
            assertAcknowledgementRefused(Mono.delay(Duration.ofMillis(1)).then(createdBefore)::block);
            insert("b").block();
        });

        assertThat(ids()).isEqualTo("ab");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("medium")
    void refusesAnAcknowledgedWriteOfTheBeans(boolean inNamedDatabase) {
        Statement todo = Statement.of("INSERT INTO todos (id, title) VALUES ('1', 'kept')");
        NodeContext.in(directory)
                .withPropertyValues(inNamedDatabase ? new String[] {"corrosion.database.name=shop"} : new String[0])
                .run(context -> {
                    Corrosion bean = context.getBean(Corrosion.class);
                    context.getBean(TransactionTemplate.class).executeWithoutResult(status -> {
                        assertAcknowledgementRefused(() -> bean.write(BRIEFLY, todo));
                        assertAcknowledgementRefused(
                                context.getBean(CorrosionTemplate.class).execute(BRIEFLY, todo)::block);
                        assertThat(NodeContext.titles(context)).isEmpty();
                        ModuleSql.write(bean, BRIEFLY, todo); // as a deregistration does
                    });

                    assertThat(NodeContext.titles(context)).containsExactly("kept");
                });
    }

    @Test
    void acceptsAnAcknowledgedWriteOutsideOfAWritingTransaction() {
        committed(() -> {
            within(PROPAGATION_NOT_SUPPORTED, () -> template.execute(BRIEFLY, row("a", 0))
                    .block());
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    template.execute(BRIEFLY, row("b", 0)).block();
                    jdbc.sql("SELECT count(*) FROM numbered").query(Long.class).single();
                    template.execute(BRIEFLY, row("c", 0)).block();
                }
            });
        });

        assertThat(committedIds()).isEqualTo("abc");
    }

    @Test
    void refusesEachWriteInAReadOnlyTransaction() {
        transaction.setReadOnly(true);
        committed(() -> {
            assertReadOnlyRefused(insert("a")::block);
            assertReadOnlyRefused(() -> insert("b").block(FOR_EVER));
            assertReadOnlyRefused(Mono.delay(Duration.ofMillis(1)).flatMap(tick -> insert("c"))::block);
            assertReadOnlyRefused(template.execute(BRIEFLY, row("d", 0))::block);
            assertReadOnlyRefused(template.returning(
                    String.class, Statement.of("INSERT INTO t VALUES ('e', 0) RETURNING id"))::blockLast);
            assertThat(ids()).isEmpty();
        });

        assertThat(committedIds()).isEmpty();
    }

    @Test
    void acceptsWritesBesideAndAfterAReadOnlyTransaction() {
        transaction.setReadOnly(true);
        committed(() -> {
            within(PROPAGATION_NOT_SUPPORTED, () -> insert("a").block());
            within(PROPAGATION_REQUIRES_NEW, () -> insert("b").block());
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    insert("c").block();
                    jdbc.sql("SELECT count(*) FROM t").query(Long.class).single();
                    insert("d").block();
                    assertThat(ids()).isEqualTo("abcd");
                }
            });
        });

        assertThat(committedIds()).isEqualTo("abcd");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("medium")
    void theBeanFollowsTheRulesOfTheTemplate(boolean inNamedDatabase) {
        NodeContext.in(directory)
                .withPropertyValues(inNamedDatabase ? new String[] {"corrosion.database.name=shop"} : new String[0])
                .run(context -> {
                    Corrosion bean = context.getBean(Corrosion.class);
                    transaction = context.getBean(TransactionTemplate.class);
                    Statement all = Statement.of("SELECT id FROM todos");
                    rolledBack(() -> {
                        bean.write(todo("undone"));
                        bean.forEachRow(all, row -> bean.write(todo(row.getString("id") + " too")));
                        assertThat(bean.query(all)).hasSize(2);
                        assertThat(NodeContext.titles(context)).isEmpty();
                        within(PROPAGATION_NOT_SUPPORTED, () -> bean.write(todo("separate")));
                    });
                    committed(() -> {
                        bean.write(todo("kept"));
                        assertThatThrownBy(() -> bean.write(todo("half"), todo("kept")))
                                .isInstanceOf(WriteException.class);
                    });
                    transaction.setReadOnly(true);
                    committed(() -> {
                        assertReadOnlyRefused(() -> bean.write(todo("refused")));
                        assertReadOnlyRefused(() -> bean.write(BRIEFLY, todo("refused")));
                        assertThat(bean.query(all)).hasSize(2);
                        WriteResult other = ModuleSql.write(bean, todo("awaited"));
                        assertThat(bean.query(all)).hasSize(2);
                        bean.await(other.actorId(), other.version(), FOR_EVER);
                        assertThat(bean.query(all)).hasSize(3);
                    });

                    assertThat(NodeContext.titles(context)).containsExactly("awaited", "kept", "separate");
                });
    }

    private static Statement todo(String title) {
        return Statement.of("INSERT INTO todos (id, title) VALUES (?, ?)", title, title);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void refusesEachWriteThatAMethodReturns(boolean readOnly) {
        transaction.setReadOnly(readOnly);
        List<Flux<?>> returned = transaction.execute(status -> List.of(
                insert("a").then(insert("a")).flux(),
                template.execute("INSERT INTO t VALUES ('b', 0)").flux(),
                template.execute(List.of(row("c", 0))).flux(),
                template.execute(BRIEFLY, row("d", 0)).flux(),
                template.returning(String.class, Statement.of("INSERT INTO t VALUES ('e', 0) RETURNING id"))));

        returned.forEach(write -> assertEscapeRefused(write::blockLast));

        assertThat(ids()).isEmpty();
    }

    @Test
    void refusesAWriteThatIsSubscribedInTheBackground() {
        rolledBack(() -> assertEscapeRefused(() -> {
            Mono<?> write = insert("a").subscribeOn(Schedulers.boundedElastic());
            throw write.then(Mono.<Throwable>just(new AssertionError("written")))
                    .onErrorResume(Mono::just)
                    .toFuture()
                    .join();
        }));

        assertThat(ids()).isEmpty();
    }

    @Test
    void acceptsAWriteThatIsCreatedOutside() {
        transaction.execute(status -> Mono.defer(() -> insert("a"))).block();

        assertThat(ids()).isEqualTo("a");
    }
}
