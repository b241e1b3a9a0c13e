package dev.corrosion.spring.jdbc;

import static dev.corrosion.spring.jdbc.NodeContext.titles;
import static dev.corrosion.spring.jdbc.NodeContext.versions;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.spring.CorrosionSchema;
import dev.corrosion.spring.CorrosionTemplate;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.Id;
import jakarta.persistence.Lob;
import jakarta.persistence.LockModeType;
import jakarta.persistence.Table;
import jakarta.persistence.Version;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.data.jpa.autoconfigure.DataJpaRepositoriesAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.boot.persistence.autoconfigure.EntityScan;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.data.domain.KeysetScrollPosition;
import org.springframework.data.domain.PageRequest;
import org.springframework.data.domain.Pageable;
import org.springframework.data.domain.ScrollPosition;
import org.springframework.data.domain.Sort;
import org.springframework.data.domain.Window;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.Lock;
import org.springframework.data.jpa.repository.Modifying;
import org.springframework.data.jpa.repository.Query;
import org.springframework.data.jpa.repository.config.EnableJpaRepositories;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;

/** Tests JPA with Hibernate. */
@Tag("medium")
class JpaTests {

    @Entity(name = "Todo")
    @Table(name = "todos")
    static class Todo {

        @Id
        String id;

        @Column(nullable = false)
        String title;

        boolean done;

        Todo() {}

        Todo(String id, String title) {
            this.id = id;
            this.title = title;
        }
    }

    enum Colour {
        RED
    }

    /** Entity with various types; docs/reference/values.md describes how they are stored. */
    @Entity(name = "Sample")
    @Table(name = "samples")
    static class Sample {

        @Id
        UUID id;

        @Version
        Long version;

        Instant instant;
        LocalDate day;
        LocalDateTime time;
        BigDecimal price;
        Double ratio;
        byte[] bytes;

        @Column(columnDefinition = "TEXT")
        BigDecimal total;

        @Lob
        String text;

        @Enumerated(EnumType.STRING)
        Colour colour;
    }

    interface Samples extends JpaRepository<Sample, UUID> {

        Window<Sample> findFirst2ByOrderByInstantAscIdAsc(ScrollPosition position);

        Window<Sample> findFirst2By(ScrollPosition position, Sort sort);

        List<Sample> findByTotalGreaterThan(BigDecimal total, Pageable page);

        Window<Sample> findFirst1ByTotalGreaterThanEqualOrderByTotal(BigDecimal total, ScrollPosition position);
    }

    interface Todos extends JpaRepository<Todo, String> {

        List<Todo> findByDoneOrderByTitle(boolean done);

        @Lock(LockModeType.PESSIMISTIC_WRITE)
        Todo findByTitle(String title);

        @Modifying
        @Query("update Todo t set t.done = true where t.title = :title")
        int finish(String title);
    }

    static class Service {

        private final Todos todos;

        Service(Todos todos) {
            this.todos = todos;
        }

        @Transactional
        public void add(String... titles) {
            for (String title : titles) {
                todos.save(new Todo("id of " + title, title));
            }
        }

        @Transactional
        public void rename(String from, String to) {
            todos.findById("id of " + from).orElseThrow().title = to;
        }

        @Transactional
        public void payOnce(String title, Runnable payment) {
            Todo locked = todos.findByTitle(title);
            if (!locked.done) {
                payment.run();
                locked.done = true;
            }
        }

        @Transactional
        public void failAfter(String title) {
            add(title);
            todos.flush();
            throw new IllegalStateException("no");
        }

        @Transactional
        public int finish(String title) {
            return todos.finish(title);
        }

        @Transactional(readOnly = true)
        public List<String> open() {
            return todos.findByDoneOrderByTitle(false).stream()
                    .map(todo -> todo.title)
                    .toList();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EntityScan(basePackageClasses = JpaTests.class)
    @EnableJpaRepositories(considerNestedRepositories = true, basePackageClasses = JpaTests.class)
    static class Repositories {}

    private static ApplicationContextRunner in(Path directory) {
        return NodeContext.in(
                        directory, HibernateJpaAutoConfiguration.class, DataJpaRepositoriesAutoConfiguration.class)
                .withUserConfiguration(Repositories.class)
                .withBean(Service.class)
                .withBean("samples", CorrosionSchema.class, () -> new CorrosionSchema("samples", """
                                CREATE TABLE samples (
                                    id BLOB NOT NULL PRIMARY KEY, version BIGINT, instant TIMESTAMP, day DATE,
                                    time TIMESTAMP, price NUMERIC, ratio REAL, bytes BLOB, text CLOB, colour TEXT, total TEXT
                                );"""))
                .withPropertyValues("spring.jpa.hibernate.ddl-auto=validate");
    }

    @Test
    void storesEntitiesAsReplicatedRows(@TempDir Path directory) {
        in(directory).run(context -> {
            Service service = context.getBean(Service.class);
            Todos todos = context.getBean(Todos.class);
            long before = versions(context);

            service.add("a", "b", "c");
            assertThat(versions(context)).isEqualTo(before + 2);
            service.rename("a", "A");
            assertThat(service.finish("b")).isEqualTo(1);
            assertThatThrownBy(() -> service.failAfter("d")).isInstanceOf(IllegalStateException.class);
            assertThat(service.open()).containsExactly("A", "c");
            assertThat(todos.findAll(PageRequest.of(1, 2, Sort.by("title"))))
                    .extracting(todo -> todo.title)
                    .containsExactly("c");
            todos.deleteById("id of b");
            assertThat(titles(context)).containsExactly("A", "c");
        });
    }

    @Test
    void anOperatorSavesTheRowThatItsChainHasInserted(@TempDir Path directory) {
        in(directory).run(context -> {
            Todos todos = context.getBean(Todos.class);
            Mono<?> chain = Mono.delay(Duration.ofMillis(1))
                    .then(context.getBean(CorrosionTemplate.class).execute("INSERT INTO todos VALUES ('a', 'old', 0)"))
                    .map(result -> todos.findById("a").map(todo -> {
                        todo.title = "new";
                        return todos.save(todo);
                    }));

            context.getBean(TransactionTemplate.class).execute(status -> chain.block());

            assertThat(titles(context)).containsExactly("new");
        });
    }

    @Test
    @Tag("long")
    void aPessimisticLockHoldsDuringASlowCall(@TempDir Path directory) {
        in(directory).run(context -> {
            Service service = context.getBean(Service.class);
            service.add("a");
            AtomicInteger payments = new AtomicInteger();
            Runnable request = () -> service.payOnce("a", () -> {
                payments.incrementAndGet();
                Mono.delay(Duration.ofSeconds(5)).block();
            });

            CompletableFuture.allOf(TransactionFixture.inThread(request), TransactionFixture.inThread(request))
                    .join();

            assertThat(payments).hasValue(1);
        });
    }

    @Test
    void readOnlyTransactionDoesNotWaitForTheWriter(@TempDir Path directory) {
        in(directory).run(context -> {
            Service service = context.getBean(Service.class);
            service.add("a");
            NodeContext.whileAnotherWrites(
                    context, () -> assertThat(service.open()).containsExactly("a"));
        });
    }

    @Test
    void readsStoredValuesUnchanged(@TempDir Path directory) {
        in(directory).run(context -> {
            Samples samples = context.getBean(Samples.class);
            Sample sample = new Sample();
            sample.id = UUID.randomUUID();
            sample.instant = Instant.parse("2026-01-02T03:04:05.678Z");
            sample.day = LocalDate.of(2026, 1, 2);
            sample.time = LocalDateTime.of(2026, 1, 2, 3, 4, 5, 678_000_000);
            sample.price = new BigDecimal("12.5");
            sample.ratio = 0.25;
            sample.bytes = new byte[] {0, -1};
            sample.text = "gr\u00fc\u00df";
            sample.colour = Colour.RED;
            samples.save(sample);

            Sample found = samples.findById(sample.id).orElseThrow();
            assertThat(found)
                    .usingRecursiveComparison()
                    .withComparatorForType(BigDecimal::compareTo, BigDecimal.class)
                    .ignoringFields("version")
                    .isEqualTo(sample);
            found.text = null;
            samples.save(found);
            assertThat(samples.findAll()).singleElement().satisfies(updated -> {
                assertThat(updated.text).isNull();
                assertThat(updated.version).isEqualTo(1);
            });
        });
    }

    @Test
    void scrollsOverEachRowOnce(@TempDir Path directory) {
        in(directory).run(context -> {
            Samples samples = context.getBean(Samples.class);
            for (List<Integer> offsets : List.of(List.of(0, 100, 200, 1100, 1200), List.of(0, 100, 1100))) {
                samples.deleteAll();
                List<UUID> ids = new ArrayList<>();
                for (int millis : offsets) {
                    Sample sample = new Sample();
                    sample.id = new UUID(0, millis);
                    sample.instant = Instant.parse("2026-03-01T12:00:00Z").plusMillis(millis);
                    sample.time = LocalDateTime.ofInstant(sample.instant, ZoneOffset.UTC);
                    sample.price = BigDecimal.valueOf(millis, 3);
                    ids.add(samples.save(sample).id);
                }

                assertThat(scroll(samples::findFirst2ByOrderByInstantAscIdAsc, ScrollPosition.keyset()))
                        .containsExactlyInAnyOrderElementsOf(ids);
                for (String property : List.of("instant", "time", "price")) {
                    for (Sort sort :
                            List.of(Sort.by(property), Sort.by(property).descending())) {
                        for (KeysetScrollPosition start : List.of(
                                ScrollPosition.keyset(), ScrollPosition.keyset().backward())) {
                            assertThat(scroll(position -> samples.findFirst2By(position, sort), start))
                                    .as("%s from %s", sort, start)
                                    .containsExactlyInAnyOrderElementsOf(ids);
                        }
                    }
                }
            }
        });
    }

    @Test
    void filtersPagesOfDecimalsInATextColumnByValue(@TempDir Path directory) {
        in(directory).run(context -> {
            Samples samples = context.getBean(Samples.class);
            List<UUID> ids = new ArrayList<>();
            for (String total : List.of("5.00", "9.99", "100.00", "250.00")) {
                Sample sample = new Sample();
                sample.id = new UUID(0, ids.size());
                sample.total = new BigDecimal(total);
                ids.add(samples.save(sample).id);
            }
            BigDecimal hundred = new BigDecimal("100.00");
            Pageable page = PageRequest.of(0, 20, Sort.by("total"));

            assertThat(samples.findByTotalGreaterThan(hundred, page))
                    .map(sample -> sample.id)
                    .isEqualTo(ids.subList(3, 4));
            assertThat(samples.findByTotalGreaterThan(new BigDecimal("9.99"), page))
                    .map(sample -> sample.id)
                    .isEqualTo(ids.subList(2, 4));
            assertThat(scroll(
                            position -> samples.findFirst1ByTotalGreaterThanEqualOrderByTotal(hundred, position),
                            ScrollPosition.keyset()))
                    .isEqualTo(ids.subList(2, 4));
        });
    }

    private static List<UUID> scroll(Function<ScrollPosition, Window<Sample>> query, KeysetScrollPosition start) {
        List<UUID> ids = new ArrayList<>();
        Window<Sample> window = query.apply(start);
        // The limit ends a scroll that goes in circles.
        while (!window.isEmpty() && ids.size() < 20) {
            window.forEach(sample -> ids.add(sample.id));
            KeysetScrollPosition last =
                    (KeysetScrollPosition) window.positionAt(start.scrollsForward() ? window.size() - 1 : 0);
            window = query.apply(ScrollPosition.of(last.getKeys(), start.getDirection()));
        }
        return ids;
    }

    @Test
    void translatesConstraintViolations(@TempDir Path directory) {
        in(directory).run(context -> {
            Todos todos = context.getBean(Todos.class);
            assertThatThrownBy(() -> todos.saveAndFlush(new Todo("1", null)))
                    .isInstanceOf(DataIntegrityViolationException.class);
            assertThat(titles(context)).isEmpty();
        });
    }

    @Test
    void templateTakesPartInTheTransaction(@TempDir Path directory) {
        in(directory).run(context -> {
            CorrosionTemplate template = context.getBean(CorrosionTemplate.class);
            new TransactionTemplate(context.getBean(PlatformTransactionManager.class)).executeWithoutResult(status -> {
                template.execute("INSERT INTO todos (id, title) VALUES ('1', 'milk')")
                        .block();
                assertThat(context.getBean(Todos.class).count()).isEqualTo(1);
                status.setRollbackOnly();
            });

            assertThat(NodeContext.titles(context)).isEmpty();
        });
    }
}
