package dev.corrosion.spring.listener;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.concurrent.TimeUnit;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.core.annotation.AliasFor;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Schedules and shapes of methods, for {@link JobOracleTests}. */
final class JobTable {

    private JobTable() {}

    interface Runs {
        /** Notes a run, which takes some seconds. */
        void add(String job, int seconds);
    }

    abstract static class Jobs {
        @Autowired
        Runs runs = (job, seconds) -> {};
    }

    static class Schedules extends Jobs {

        @Scheduled(cron = "*/20 * * * * *")
        @OncePerCluster("cron")
        void cron() {
            runs.add("cron", 0);
        }

        @Scheduled(cron = "0 0 0 29 2 *", zone = "${zone:GMT+1:00}")
        @OncePerCluster("zone")
        void zone() {
            runs.add("zone", 0);
        }

        @Scheduled(cron = "${cron:-}")
        @OncePerCluster("disabled")
        void disabled() {
            runs.add("disabled", 0);
        }

        @Scheduled(cron = "#{'*/' + 30 + ' * * * * *'}")
        @OncePerCluster("expression")
        void expression() {
            runs.add("expression", 0);
        }

        @Scheduled(fixedRate = 20, initialDelay = 10, timeUnit = TimeUnit.SECONDS)
        @OncePerCluster("unit")
        void unit() {
            runs.add("unit", 0);
        }

        @Scheduled(fixedDelayString = "${delay:PT20S}", initialDelayString = "#{10}s")
        @OncePerCluster("durations")
        void durations() {
            runs.add("durations", 0);
        }

        @Scheduled(initialDelay = 10_000)
        @OncePerCluster("once")
        void once() {
            runs.add("once", 0);
        }

        @Scheduled(fixedRate = 30_000)
        @Scheduled(fixedRate = 30_000, initialDelay = 10_000)
        @Scheduled(cron = "20 * * * * *")
        @Scheduled(cron = "-")
        @Scheduled(initialDelay = 20_000)
        @OncePerCluster("repeated")
        void repeated() {
            runs.add("repeated", 0);
        }

        @Scheduled(fixedDelay = 10_000)
        @OncePerCluster("slowDelay")
        void slowDelay() {
            runs.add("slowDelay", 15);
        }

        @Scheduled(cron = "*/10 * * * * *")
        @OncePerCluster("slowCron")
        void slowCron() {
            runs.add("slowCron", 15);
        }

        @Scheduled(fixedRate = 10_000)
        @OncePerCluster("slowRate")
        void slowRate() {
            runs.add("slowRate", 25);
        }

        @Scheduled(fixedDelay = 20_000)
        @OncePerCluster("failing")
        void failing() {
            runs.add("failing", 5);
            throw new IllegalStateException("disk full");
        }
    }

    @Retention(RetentionPolicy.RUNTIME)
    @Scheduled(fixedRate = 30_000)
    @OncePerCluster("")
    @interface Regularly {
        @AliasFor(annotation = OncePerCluster.class)
        String value();
    }

    interface Contract {
        @OncePerCluster("declared")
        void declared();

        Runs runs();

        @Scheduled(fixedRate = 30_000)
        @OncePerCluster("byDefault")
        default void byDefault() {
            runs().add("byDefault", 0);
        }
    }

    abstract static class Parent extends Jobs {
        @Scheduled(fixedRate = 30_000)
        @OncePerCluster("inherited")
        final void inherited() {
            runs.add("inherited", 0);
        }

        @Scheduled(fixedRate = 30_000)
        @OncePerCluster("overridden")
        void overridden() {
            runs.add("overridden", 0);
        }
    }

    static final class Shapes extends Parent implements Contract {

        @Override
        public Runs runs() {
            return runs;
        }

        @Override
        void overridden() {
            runs.add("overridden", 0);
        }

        @Override
        @Scheduled(fixedRate = 30_000)
        public void declared() {
            runs.add("declared", 0);
        }

        @Regularly("composed")
        void composed() {
            runs.add("composed", 0);
        }

        @SuppressWarnings("UnusedMethod") // Spring calls it
        @Scheduled(fixedRate = 30_000)
        @OncePerCluster("hidden")
        private void hidden() {
            runs.add("hidden", 0);
        }

        @Scheduled(fixedDelay = 30_000)
        @OncePerCluster("mono")
        Mono<Void> mono() {
            return Mono.fromRunnable(() -> runs.add("mono", 0));
        }

        @Scheduled(fixedRate = 30_000)
        @OncePerCluster("flux")
        Flux<Integer> flux() {
            return Flux.range(0, 3).doOnComplete(() -> runs.add("flux", 0));
        }

        @Scheduled(cron = "@yearly")
        @OncePerCluster("called")
        void called() {
            runs.add("called", 0);
        }
    }

    /** Ordinary scheduled method, of one instance. */
    record Caller(Shapes shapes) {
        @Scheduled(fixedRate = 30_000)
        void call() {
            shapes.called();
        }
    }
}
