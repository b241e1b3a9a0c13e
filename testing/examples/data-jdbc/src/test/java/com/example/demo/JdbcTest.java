package com.example.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.data.repository.CrudRepository;
import org.springframework.transaction.support.TransactionTemplate;

interface Memos extends CrudRepository<Memo, UUID> {}

@SpringBootTest(classes = JdbcTest.Application.class)
class JdbcTest {

    @SpringBootApplication
    static class Application {}

    @Autowired
    PriceList prices;

    @Autowired
    Discounts discounts;

    @Test
    void templateSeesWhatJdbcHasWritten() {
        prices.add("tea", 400);

        discounts.halve("tea");

        assertThat(prices.cents("tea")).isEqualTo(200);
    }

    @Test
    void rollbackUndoesTheWriteOfTheTemplate(@Autowired TransactionTemplate transactions) {
        prices.add("rice", 300);

        transactions.executeWithoutResult(transaction -> {
            discounts.halve("rice");
            assertThat(prices.cents("rice")).isEqualTo(150);
            transaction.setRollbackOnly();
        });

        assertThat(prices.cents("rice")).isEqualTo(300);
    }

    @Test
    void newEntityGetsAKeyAndKeepsIt(@Autowired Memos memos) {
        UUID id = memos.save(new Memo(null, "Order tea")).id();
        memos.save(new Memo(id, "Order rice"));

        assertThat(id).isNotNull();
        assertThat(memos.findAll()).containsExactly(new Memo(id, "Order rice"));
    }
}
