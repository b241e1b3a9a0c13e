package com.example;

import dev.corrosion.Statement;
import dev.corrosion.spring.CorrosionTemplate;
import java.util.UUID;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.support.GeneratedKeyHolder;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Mono;

/** Each way in which an application runs SQL. */
@RestController
@RequestMapping("/sql")
class Statements {

    private static final String INSERT = "INSERT INTO notes VALUES (?, 'text')";
    private static final String SELECT = "SELECT count(*) FROM notes";

    private final CorrosionTemplate corrosion;
    private final JdbcClient jdbc;
    private final TransactionTemplate transaction;
    private final TransactionTemplate inner;

    Statements(CorrosionTemplate corrosion, JdbcClient jdbc, TransactionTemplate transaction) {
        this.corrosion = corrosion;
        this.jdbc = jdbc;
        this.transaction = transaction;
        this.inner = new TransactionTemplate(transaction.getTransactionManager());
        inner.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
    }

    private static String id() {
        return UUID.randomUUID().toString();
    }

    @PostMapping("/template")
    Mono<Long> template() {
        return corrosion.execute(INSERT, id()).then(corrosion.queryOne(Long.class, SELECT));
    }

    @PostMapping("/node")
    void node() {
        corrosion.corrosion().write(Statement.of(INSERT, id()));
        corrosion.corrosion().query(Statement.of(SELECT));
    }

    @PostMapping("/jdbc")
    void jdbc() {
        jdbc.sql("INSERT INTO orders (text) VALUES ('text')").update(new GeneratedKeyHolder());
        jdbc.sql(SELECT).query(Long.class).single();
    }

    @PostMapping("/transaction")
    void transaction() {
        transaction.executeWithoutResult(status -> {
            jdbc();
            template().block();
        });
    }

    /** The inner transaction makes the node roll the outer one back, and replay it. */
    @PostMapping("/suspended")
    void suspended() {
        transaction.executeWithoutResult(status -> {
            jdbc.sql(INSERT).param(id()).update();
            corrosion.execute(INSERT, id()).block();
            inner.executeWithoutResult(
                    nested -> jdbc.sql("INSERT INTO files (id) VALUES (?)").param(id()).update());
            jdbc.sql(SELECT).query(Long.class).single();
        });
    }

    @PostMapping("/live")
    void live() {
        corrosion.live(Long.class, "SELECT count(DISTINCT text) FROM notes").subscribe();
        corrosion.live(String.class, "SELECT id FROM notes WHERE text = ?", "text").subscribe();
    }
}
