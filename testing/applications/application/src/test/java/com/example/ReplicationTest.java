package com.example;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.test.TestCluster;
import dev.corrosion.test.autoconfigure.AutoConfigureCorrosion;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

/** Tests the application with peers in memory, as docs/guides/testing.md shows. */
@SpringBootTest
@AutoConfigureCorrosion(nodes = 3)
class ReplicationTest {

    @Autowired
    GreeterApplication application;

    @Autowired
    TestCluster cluster;

    @Test
    void writesReachTheOtherNodes() {
        application.greeting().block();
        cluster.awaitConverged(Duration.ofMinutes(2));

        assertThat(cluster.node(1).query("SELECT text FROM greetings")).hasSize(1);
    }
}
