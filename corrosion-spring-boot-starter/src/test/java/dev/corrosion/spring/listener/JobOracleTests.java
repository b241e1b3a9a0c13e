package dev.corrosion.spring.listener;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.util.ClassUtils;

/** Compares the runs of {@link JobTable} in a cluster with those that Spring alone makes on one instance. */
class JobOracleTests {

    private static final int SCHEDULED_JOBS = 21;
    private static final int SECONDS = 74;

    private final Class<?>[] table = {
        JobCluster.Scheduling.class,
        JobTable.Schedules.class,
        JobTable.Shapes.class,
        ClassUtils.resolveClassName("dev.corrosion.spring.listener.KotlinJobs", null)
    };
    private final JobCluster cluster = new JobCluster();
    private final Path directory;

    JobOracleTests(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void oneInstanceRunsAsSpringDoes() {
        compare(List.of(0));
    }

    /** The third instance comes after the one-time jobs, and in the middle of the slow ones. */
    @Test
    @Tag("medium")
    void threeInstancesRunAsSpringDoesOnOne() {
        compare(List.of(0, 0, 19));
    }

    private void compare(List<Integer> starts) {
        JobCluster plain = new JobCluster();
        plain.prepare(new ApplicationContextRunner())
                .withUserConfiguration(table)
                .withBean(JobTable.Caller.class)
                .run(context -> {
                    plain.advanceTo(SECONDS);
                    Map<String, List<Double>> expected = plain.finish();
                    assertThat(expected).hasSize(SCHEDULED_JOBS).containsEntry("slowDelay", List.of(0.0, 25.0, 50.0));
                    start(starts, 0, () -> {
                        cluster.advanceTo(SECONDS);
                        assertThat(cluster.finish()).containsExactlyInAnyOrderEntriesOf(expected);
                        assertThat(cluster.time.errors)
                                .hasSameSizeAs(plain.time.errors)
                                .allMatch(e -> "disk full".equals(e.getMessage()));
                    });
                });
    }

    private void start(List<Integer> starts, int index, Runnable then) {
        if (index == starts.size()) {
            then.run();
            return;
        }
        if (starts.get(index) > 0) {
            cluster.advanceTo(starts.get(index));
        }
        ApplicationContextRunner runner = cluster.prepare(Applications.in(directory.resolve("node" + index), table));
        (index == 0 ? runner.withBean(JobTable.Caller.class) : runner).run(instance -> {
            cluster.join(instance, SCHEDULED_JOBS);
            start(starts, index + 1, then);
        });
    }
}
