package dev.corrosion.docs;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.spring.Change;
import dev.corrosion.spring.CorrosionSchema;
import dev.corrosion.spring.listener.CorrosionListener;
import dev.corrosion.spring.listener.Delivery;
import dev.corrosion.spring.listener.OncePerCluster;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** A shared listener and a job, which count the work that their instance takes. */
@EnableScheduling
class SharedWork {

    static final String TABLE = "CREATE TABLE work (id TEXT PRIMARY KEY);";

    final AtomicInteger rows = new AtomicInteger();
    final AtomicInteger runs = new AtomicInteger();

    static SharedWork of(ApplicationContext instance) {
        return instance.getBean(SharedWork.class);
    }

    static void addRows(ApplicationContext instance, int count) {
        for (int i = 0; i < count; i++) {
            instance.getBean(Corrosion.class).write(Statement.of("INSERT INTO work VALUES ('row-" + i + "')"));
        }
    }

    @Bean
    static CorrosionSchema workSchema() {
        return new CorrosionSchema("work", TABLE);
    }

    @CorrosionListener(value = "SELECT id FROM work", name = "worker", delivery = Delivery.ONE_INSTANCE)
    void handle(Change<String> change) {
        rows.incrementAndGet();
    }

    @Scheduled(fixedRate = 1000)
    @OncePerCluster("job")
    void run() {
        runs.incrementAndGet();
    }
}
