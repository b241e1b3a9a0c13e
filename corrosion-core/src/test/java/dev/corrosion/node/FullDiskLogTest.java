package dev.corrosion.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.build.FailingDisk;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FullDiskLogTest {

    @Test
    void logsOnceHoweverManyWritesFail(@TempDir Path directory) throws IOException {
        try (TestCluster cluster = new TestCluster(directory)) {
            Corrosion writer = cluster.start("writer");
            Corrosion full = cluster.start("full");
            TestCluster.awaitCluster(writer, full);
            try (LogLines log = new LogLines()) {
                FailingDisk.fail(full);
                for (int i = 0; i < 5; i++) {
                    TestCluster.add(writer, "todo " + i);
                    TestCluster.awaitFlushed(writer);
                    assertThatThrownBy(() -> TestCluster.add(full, "own")).isInstanceOf(CorrosionException.class);
                }
                FailingDisk.repair(full);
                TestCluster.add(full, "own");

                assertThat(log.errors())
                        .singleElement()
                        .asString()
                        .contains("Cannot write " + cluster.database("full").toRealPath());
                assertThat(log.containing("can be written again")).isOne();
            }
        }
    }
}
