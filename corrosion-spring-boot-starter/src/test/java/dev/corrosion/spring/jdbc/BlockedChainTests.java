package dev.corrosion.spring.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NOT_SUPPORTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;

import dev.corrosion.Acknowledgement;
import dev.corrosion.Statement;
import dev.corrosion.spring.internal.SubscriberErrors;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Hooks;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;
import reactor.util.retry.Retry;

/** The calls of a chain on which a method blocks join its transaction, on whatever thread they are subscribed. */
@NullUnmarked
class BlockedChainTests extends TransactionFixture {

    private static final Mono<Long> DELAY = Mono.delay(Duration.ofMillis(1));

    @Test
    void aTransferWithADelayStoresBothBalances() {
        template.execute(row("a", 100), row("b", 0)).block();

        committed(() -> {
            Mono<?> debit = template.execute(set("a", n("a") - 30));
            Mono<?> credit = template.execute(set("b", n("b") + 30));
            debit.then(DELAY).then(credit).block();
        });

        assertThat(List.of(n("a"), n("b"))).containsExactly(70L, 30L);
    }

    @Test
    void eachDelayedIncrementCounts() {
        insert("a").block();
        Runnable increment = () -> committed(DELAY.then(template.queryOne(Long.class, "SELECT n FROM t"))
                .delayUntil(read -> DELAY)
                .flatMap(read -> template.execute(set("a", read + 1)))::block);
        Runnable afterRead = () -> committed(
                () -> DELAY.then(template.execute(set("a", n("a") + 1))).block());

        Flux.range(0, 12)
                .flatMap(i -> Mono.fromRunnable(i < 6 ? afterRead : increment).subscribeOn(Schedulers.boundedElastic()))
                .blockLast();

        assertThat(n("a")).isEqualTo(12);
    }

    @Test
    void eachWayToBlockJoinsAfterEachChangeOfThread() {
        AtomicInteger attempts = new AtomicInteger();
        Mono<?> chain = DELAY.flatMap(tick -> insert("a"))
                .publishOn(Schedulers.parallel())
                .then(Mono.zip(insert("b"), insert("c").subscribeOn(Schedulers.boundedElastic())))
                .then(Mono.defer(() -> template.execute(row("d", attempts.getAndIncrement() % 2 - 1)))
                        .retryWhen(Retry.fixedDelay(1, Duration.ofMillis(1))));
        List<Consumer<Mono<?>>> ways = List.of(
                Mono::block,
                Mono::blockOptional,
                mono -> mono.block(FOR_EVER),
                mono -> mono.flux().blockFirst(),
                mono -> mono.flux().blockLast(FOR_EVER));

        for (Consumer<Mono<?>> way : ways) {
            rolledBack(() -> {
                way.accept(chain);
                assertThat(ids()).isEqualTo("abcd");
            });
            assertThat(ids()).isEmpty();
        }
    }

    @Test
    void aDelayedQuerySeesTheRowsOfTheTransaction() {
        rolledBack(() -> assertThat(insert("a")
                        .then(DELAY)
                        .thenMany(template.query(String.class, "SELECT id FROM t"))
                        .blockLast())
                .isEqualTo("a"));
    }

    @Test
    void callsThatRunAtOnceShareOneTransaction() {
        use(new LazyConnectionDataSourceProxy(node.dataSource()));
        Flux<?> inserts = Flux.range(0, 50).flatMap(i -> insert("row " + i).subscribeOn(Schedulers.parallel()));

        committed(() -> {
            inserts.blockLast();
            assertThat(committedIds()).isEmpty();
        });

        assertThat(template.queryOne(Long.class, "SELECT count(*) FROM t").block())
                .isEqualTo(50);
    }

    @Test
    @Tag("long")
    void cancellingAShortWriteDoesNotEndTheTransaction() {
        Mono<?> write = template.execute("REPLACE INTO numbered WITH RECURSIVE n (i) AS"
                + " (VALUES (1) UNION ALL SELECT i + 1 FROM n LIMIT 20000) SELECT 1, count(*) FROM n");
        write.block();

        committed(() -> {
            insert("a").block();
            for (int i = 0; i < 20; i++) {
                DELAY.then(write.take(Duration.ofMillis(2))).block();
            }
        });

        assertThat(ids()).isEqualTo("a");
    }

    @Test
    void aCallThatOutlivesItsBlockIsATransactionOfItsOwn() {
        Sinks.Many<String> ids = Sinks.many().unicast().onBackpressureBuffer();
        Flux<?> inserts = ids.asFlux()
                .concatMap(id -> DELAY.flatMap(tick -> insert(id)))
                .replay()
                .autoConnect();
        ids.tryEmitNext("a").orThrow();

        rolledBack(() -> {
            inserts.blockFirst();
            ids.tryEmitNext("b").orThrow();
            inserts.elementAt(1).toFuture().join();
        });
        ids.tryEmitNext("c").orThrow();
        inserts.elementAt(2).block();

        assertThat(ids()).isEqualTo("bc");
    }

    @Test
    void aBackgroundWriteWithTheContextOfTheChainDoesNotJoin() {
        Flux<String> audit =
                template.returning(String.class, Statement.of("INSERT INTO t VALUES ('a', 0) RETURNING id"));

        rolledBack(Mono.create(done -> audit.subscribeOn(Schedulers.parallel())
                .contextWrite(done.contextView())
                .subscribe(done::success, done::error))::block);

        assertThat(ids()).isEqualTo("a");
    }

    @Test
    void aChainBelongsToTheInnermostTransaction() {
        Acknowledgement briefly = Acknowledgement.byNodes(1).within(Duration.ofMillis(1));
        rolledBack(() -> {
            assertThat(ids()).isEmpty();
            within(PROPAGATION_REQUIRES_NEW, DELAY.then(insert("a"))::block);
            within(PROPAGATION_NOT_SUPPORTED, () -> DELAY.then(insert("b")).block());
            within(PROPAGATION_NOT_SUPPORTED, () -> DELAY.then(template.execute(briefly, row("c", 0)))
                    .block());
            DELAY.then(insert("d")).block();
        });

        assertThat(ids()).isEqualTo("abc");
    }

    @Test
    void aCallNeedsNoThreadOfTheWritesThatWaitForItsTransaction() {
        int writes = 2 * Schedulers.DEFAULT_BOUNDED_ELASTIC_SIZE;
        insert("a").block();

        CompletableFuture<?> others = transaction.execute(status -> {
            long read = n("a");
            CompletableFuture<?> waiting = Flux.range(0, writes)
                    .flatMap(i -> template.execute("UPDATE t SET n = n + 1"), writes)
                    .subscribeOn(Schedulers.parallel())
                    .then()
                    .toFuture();
            await().until(() -> waitingWrites() >= writes / 2);
            DELAY.then(template.execute(set("a", read + 1))).block();
            return waiting;
        });
        others.join();

        assertThat(n("a")).isEqualTo(writes + 1);
    }

    /** They may need its thread locals, such as the security context. */
    @Test
    void operatorsBeforeAPlainBlockRunOnTheThreadOfTheMethod() {
        committed(() -> assertThat(insert("a")
                        .timeout(FOR_EVER)
                        .then(insert("b"))
                        .map(result -> Thread.currentThread())
                        .block())
                .isSameAs(Thread.currentThread()));
    }

    /** Spring Security adds such a hook. */
    @Test
    void theHookOfAnotherBeanDoesNotHideTheBlock() {
        InitializingBean hook = () -> Hooks.onLastOperator("other", SubscriberErrors::signalled);
        try {
            NodeContext.in(directory)
                    .withBean("hook", InitializingBean.class, () -> hook, bean -> bean.setDependsOn("dataSource"))
                    .run(context -> rolledBack(DELAY.then(insert("a"))::block));
        } finally {
            Hooks.resetOnLastOperator("other");
        }

        assertThat(ids()).isEmpty();
    }

    @Test
    void automaticContextPropagationDoesNotHideTheBlock() {
        Hooks.enableAutomaticContextPropagation();
        try {
            eachWayToBlockJoinsAfterEachChangeOfThread();
        } finally {
            Hooks.disableAutomaticContextPropagation();
        }
    }
}
