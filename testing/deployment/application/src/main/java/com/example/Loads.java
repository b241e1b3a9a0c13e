package com.example;

import dev.corrosion.Statement;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.spring.CorrosionTemplate;
import io.netty.util.internal.PlatformDependent;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Work that moves much data, and the peak of the direct memory that it takes. */
@RestController
class Loads {

    private final CorrosionTemplate corrosion;
    private final Random random = new Random(1);
    private final AtomicLong peak = new AtomicLong();
    private final AtomicLong durableEvents = new AtomicLong();

    Loads(CorrosionTemplate corrosion) {
        this.corrosion = corrosion;
        BufferPoolMXBean direct = ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .filter(pool -> pool.getName().equals("direct"))
                .findFirst()
                .orElseThrow();
        // On Java 25, Netty's buffers are not in the JVM's pool, and Netty applies the limit itself.
        Runnable sample = () -> peak.accumulateAndGet(
                Math.max(direct.getTotalCapacity(), PlatformDependent.usedDirectMemory()), Math::max);
        Executors.newSingleThreadScheduledExecutor().scheduleAtFixedRate(sample, 0, 5, TimeUnit.MILLISECONDS);
    }

    /** Returns the peak in bytes since the last call. */
    @PostMapping("/peak")
    long peak() {
        return peak.getAndSet(0);
    }

    /** Writes one transaction whose content cannot be compressed. */
    @PostMapping("/files")
    Mono<Long> write(int rows, int bytes) {
        return Flux.range(0, rows)
                .map(row -> {
                    byte[] content = new byte[bytes];
                    random.nextBytes(content);
                    return Statement.of("INSERT INTO files VALUES (?, ?)", UUID.randomUUID(), content);
                })
                .collectList()
                .flatMap(corrosion::execute)
                .map(result -> result.version());
    }

    @GetMapping("/files")
    Mono<Long> count() {
        return corrosion.queryOne(Long.class, "SELECT count(*) FROM files");
    }

    /** Runs 30 queries at once, whose subscribers block for 20 to 100 ms. */
    @GetMapping("/page")
    Mono<Long> page() {
        return Flux.range(0, 30)
                .flatMap(part -> corrosion
                        .query(Long.class, "SELECT ?", part)
                        .doOnNext(row -> LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20 + part * 80 / 29))))
                .count();
    }

    @PostMapping("/backup")
    Mono<Long> backup() {
        return Mono.fromCallable(() -> corrosion.corrosion().backup(Path.of(UUID.randomUUID() + ".db")))
                .map(backup -> backup.file().toFile().length())
                .subscribeOn(Schedulers.boundedElastic());
    }

    /** Begins durable subscriptions to the large rows. */
    @PostMapping("/durable")
    void subscribe(int count) {
        for (int i = 0; i < count; i++) {
            Statement query = Statement.of("SELECT id, content FROM files WHERE length(content) = 200000 AND ? >= 0", i);
            corrosion
                    .changes(row -> row, query, SubscriptionOptions.DEFAULT.durable())
                    .subscribe(change -> durableEvents.incrementAndGet());
        }
    }

    @GetMapping("/durable")
    long durableEvents() {
        return durableEvents.get();
    }
}
